<script lang="ts">
  import { t } from "$lib/translate";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import CostComparison from "./CostComparison.svelte";
  import { cancelOrder } from "./interventions";
  import { cancelled, type Order } from "./serving";

  let { order, ondone, onclose }: { order: Order; ondone: () => Promise<unknown>; onclose: () => void } = $props();

  async function run() {
    const result = await cancelOrder(order.order);
    await ondone();
    onclose();
    return result;
  }
</script>

<Dialog title={t("Cancel the order")} {onclose}>
  <Form submit={t("Cancel the order")} {run} destructive>
    <p class="muted">
      {t("All unshipped units are cancelled, and their stock is released for other orders. This can’t be undone here.")}
    </p>
    <CostComparison {order} after={cancelled} />
    {#snippet actions()}<button type="button" onclick={onclose}>{t("Keep the order")}</button>{/snippet}
  </Form>
</Dialog>
