<!-- @component What an order costs now, beside what it would cost. -->
<script lang="ts">
  import { t } from "$lib/translate";
  import ServingCost from "./ServingCost.svelte";
  import { describeServing, findCostCurrency, type Order, type Serving } from "./serving";

  let { order, after }: { order: Order; after?: Serving } = $props();
  const now = $derived(describeServing(order));
  const findCurrency = (serving?: Serving) => serving?.decisions?.[0]?.cost.currency ?? findCostCurrency(order);
  const isComparable = $derived(findCurrency(now) === findCurrency(after));
</script>

<div aria-live="polite">
  <ServingCost title={t("Cost now")} serving={now} currency={findCurrency(now)} />
  <ServingCost
    title={t("Cost afterwards")}
    serving={after}
    currency={findCurrency(after)}
    before={isComparable ? now : undefined}
  />
</div>

<style>
  div {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(200px, 1fr));
    gap: 12px;
  }
</style>
