<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import MissingDialog from "./MissingDialog.svelte";
  import OrderRow from "./OrderRow.svelte";
  import ReleaseDialog from "./ReleaseDialog.svelte";
  import WorkList from "./WorkList.svelte";
  import type { Order } from "./work";

  let { store }: { store: string } = $props();
  let limit = $state(10);
  let typed = $state("");
  let prefix = $state("");
  let releasing = $state.raw<Order>();
  let missing = $state.raw<Order>();
  const orders = new Poll((consistency) => get("/v1/guide/orders", { location: store, limit, prefix, consistency }), {
    everyMs: 10_000,
  });

  // Each search ranks the store's orders anew, so it waits for a pause in the typing.
  $effect(() => {
    const wanted = typed.trim();
    const timer = setTimeout(() => (prefix = wanted), 250);
    return () => clearTimeout(timer);
  });
</script>

<Card title={t("Orders")}>
  {#snippet actions()}
    <input type="search" aria-label={t("Order number")} placeholder={t("Order number")} bind:value={typed} />
  {/snippet}
  <WorkList
    from={orders}
    key={(order) => order.order}
    bind:limit
    empty={prefix ? t("No open order here matches this number.") : t("There is nothing to pick or to hand over.")}
  >
    {#snippet row(order)}
      <OrderRow
        {order}
        {store}
        ondone={orders.refresh}
        onrelease={() => (releasing = order)}
        onmissing={() => (missing = order)}
      />
    {/snippet}
  </WorkList>
  {#if orders.value?.partial}
    <p class="padded muted">
      {t("There are too many open orders to rank them all. Search for an older order by its number.")}
    </p>
  {/if}
</Card>
{#if releasing}
  <ReleaseDialog order={releasing} {store} ondone={orders.refresh} onclose={() => (releasing = undefined)} />
{/if}
{#if missing}
  <MissingDialog order={missing} {store} ondone={orders.refresh} onclose={() => (missing = undefined)} />
{/if}

<style>
  input {
    width: 160px;
  }
</style>
