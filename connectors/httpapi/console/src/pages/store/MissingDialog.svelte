<script lang="ts">
  import { formatQuantity } from "$lib/format";
  import { t } from "$lib/translate";
  import { sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import { makeNumber, nameItem, type Order } from "./work";

  interface Props {
    order: Order;
    store: string;
    ondone: () => Promise<void>;
    onclose: () => void;
  }
  let { order, store, ondone, onclose }: Props = $props();
  const document = makeNumber();
  /** The missing units, by line. */
  const missing = $state<Record<number, number | undefined>>({});
  const lines = $derived(
    order.lines
      .map((line) => ({ ...line, quantity: Math.round((missing[line.line] ?? 0) * 10 ** (line.decimals ?? 0)) }))
      .filter((line) => line.quantity > 0),
  );

  async function rejectLines() {
    const number = order.order;
    await sendEvent({ type: "order.rejected", order: number, location: store, document, reason: "not_found", lines });
    await ondone();
    onclose();
    return t("The missing items of order {order} are reported.", { order: number });
  }
</script>

<Dialog title={t("What is missing from {order}?", { order: order.order })} {onclose}>
  <Form submit={t("Report as missing")} run={rejectLines} disabled={!lines.length}>
    <div>
      {#each order.lines as { line, sku, quantity, decimals = 0 } (line)}
        {const all = $derived(quantity / 10 ** decimals)}
        <div class="line">
          <label class="choice">
            <input
              type="checkbox"
              bind:checked={
                () => missing[line] !== undefined, (isMissing) => (missing[line] = isMissing ? all : undefined)
              }
            />
            {formatQuantity(quantity, decimals)} × {nameItem(sku)}
          </label>
          {#if missing[line] !== undefined && quantity > 1}
            <input
              type="number"
              aria-label={t("Missing units of {item}", { item: nameItem(sku) })}
              required
              min={10 ** -decimals}
              max={all}
              step={10 ** -decimals}
              bind:value={missing[line]}
            />
          {/if}
        </div>
      {/each}
    </div>
    <p class="muted">
      {t("These units are no longer reserved here. They are re-sourced from another location if possible.")}
    </p>
  </Form>
</Dialog>

<style>
  .line {
    display: flex;
    align-items: center;
    gap: 8px;
  }
  label {
    flex: 1;
  }
  [type="number"] {
    width: 84px;
  }
</style>
