<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatCount, formatMoney, formatQuantity } from "$lib/format";
  import { nameCode } from "$lib/words";
  import Cell from "$ui/Cell.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import AnswerProposal from "./AnswerProposal.svelte";

  let { list, onanswer }: { list: Schemas["Worklist"]; onanswer: () => Promise<unknown> } = $props();

  const reasons: Record<string, string> = {
    max_items: "beyond a day’s work",
    max_spend: "beyond the day’s money",
    cost_unknown: "of unknown cost",
    too_long: "for which the list is too long",
    not_compared: "with too little at stake",
  };
  const inCurrency = $derived(list.currency && `, in ${list.currency}`);
  const leftOut = $derived(
    list.left_out.map(({ reason, proposals }) => `${formatCount(proposals, "proposal")} ${reasons[reason] ?? reason}`),
  );
</script>

<Facts>
  <Fact label="At stake{inCurrency}" figure={formatMoney(list.stake)} />
  <Fact label="Goods to buy{inCurrency}" figure={formatMoney(list.spend)}>
    {#if Number(list.max_spend)}{formatMoney(list.accepted_spend)} of {formatMoney(list.max_spend)} spent today{/if}
  </Fact>
  <Fact label="Accepted today" figure="{list.accepted_items} of {list.max_items}" />
  <Fact label="Left out">{leftOut.join(", ") || "Nothing"}</Fact>
</Facts>
<Table
  rows={list.items}
  key={({ kind, from, sku, query }) => JSON.stringify([kind, from, sku, query])}
  empty="Nothing more to do today."
>
  {#snippet row(item)}
    <Cell label="To do" wide>
      <strong>{nameCode(item.kind)}</strong>
      {#if item.from}from <Ref kind="place" id={item.from} />{/if}
    </Cell>
    <Cell label="Goods" wide>
      {#each item.lines as line, index (index)}<p>
          {formatQuantity(line.quantity, line.decimals)} ×
          {#if line.sku}<Ref kind="item" id={line.sku} />{:else}“{line.query}”{/if}
          {#if Number(line.suggested)}from {formatMoney(line.price)} to {formatMoney(
              line.suggested,
              line.currency,
            )}{/if}
          {#if line.confidence}<small>{line.confidence} confidence</small>{/if}
        </p>{/each}
    </Cell>
    <Cell label="At stake" numeric>
      {#if !item.unpriced}{formatMoney(item.stake)}{:else if Number(item.stake)}At least {formatMoney(
          item.stake,
        )}{:else}Unknown{/if}
    </Cell>
    <Cell label="Cost" numeric value={Number(item.spend) ? formatMoney(item.spend) : ""} />
    <Cell label="Answer" wide>
      <AnswerProposal
        location={list.location}
        proposal={item}
        skus={item.from ? item.lines.map((line) => line.sku) : undefined}
        ondone={onanswer}
      />
    </Cell>
  {/snippet}
</Table>
