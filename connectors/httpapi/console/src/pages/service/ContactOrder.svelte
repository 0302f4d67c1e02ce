<!-- @component The order that a contact is about. It keeps asking, so that it closes once the contact has moved on. -->
<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Goods from "../orders/Goods.svelte";
  import OrderFacts from "../orders/OrderFacts.svelte";
  import OrderLife from "../orders/OrderLife.svelte";
  import OrderStatus from "../orders/OrderStatus.svelte";
  import Parcels from "../orders/Parcels.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(
    () => get("/v1/contacts/{contact}/order", { contact: id, source: route.query.source }).catch(allowMissing),
    { lapses: true },
  );
</script>

<Page title={answer.value ? t("Order {id}", { id: answer.value.order }) : t("Order")} about={t("Contact {id}", { id })}>
  {#snippet actions()}
    <a class="button" href={route.linkWith({ view: undefined })}>{t("Back to the contact")}</a>
  {/snippet}
  <Loaded from={answer}>
    {#snippet children(order)}
      {#if order}
        <OrderStatus {order} />
        <div class="with-aside">
          <div class="stack"><Goods {order} /><Parcels {order} /></div>
          <div class="stack"><OrderFacts {order} /><OrderLife {order} /></div>
        </div>
      {:else}
        <Card>
          <Empty text={t("You can open an order only while you serve an active contact about it from its buyer.")} />
        </Card>
      {/if}
    {/snippet}
  </Loaded>
</Page>
