<script lang="ts">
  import type { SvelteSet } from "svelte/reactivity";
  import { formatMoney } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import DeadlineCell from "./DeadlineCell.svelte";
  import GoodsCell from "./GoodsCell.svelte";
  import SelectCell from "./SelectCell.svelte";
  import { type PageOfOrders, rankRisks } from "./risks";

  let { from, selected }: { from: Poll<PageOfOrders>; selected: SvelteSet<string> } = $props();
</script>

<List {from} key={(order) => order.order} empty={t("No order here needs attention.")}>
  {#snippet row(order)}
    <SelectCell {order} {selected} />
    <Cell label={t("Order")} wide><Ref kind="order" id={order.order} /></Cell>
    <Cell label={t("Risk reason")} wide>
      <div class="inline">
        {#each rankRisks(order.risks) as { code, tone, text } (code)}<Badge {tone} {text} />{/each}
      </div>
    </Cell>
    <GoodsCell {order} />
    <DeadlineCell {order} />
    <Cell label={t("Placed")}><Time at={order.placed} /></Cell>
    <Cell label={t("Fulfilled by")}><Ref kind="place" id={order.served_by} /></Cell>
    <Cell label={t("Amount")} numeric value={formatMoney(order.amount, order.currency)} />
  {/snippet}
</List>
