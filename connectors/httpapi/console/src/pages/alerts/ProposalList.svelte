<script lang="ts">
  import type { SvelteMap } from "svelte/reactivity";
  import type { Answer } from "$lib/api";
  import { formatMoney, formatQuantity, formatSentence, formatTime } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import AnswerProposal from "./AnswerProposal.svelte";
  import QuantityButton from "./QuantityButton.svelte";
  import StockNote from "./StockNote.svelte";
  import {
    type Changeable,
    describePools,
    describePriceScope,
    findTaskQuantity,
    formatRate,
    identify,
    type Proposal,
  } from "./proposals";

  interface Props {
    from: Poll<Answer<"/v1/proposals">>;
    /** By their identity. */
    selected: SvelteMap<string, Proposal>;
    onanswer: () => Promise<unknown>;
    onchoose: (proposal: Changeable) => void;
  }
  let { from, selected, onanswer, onchoose }: Props = $props();
  // The table is wide, so it has the sender's column only on a page that needs it.
  const hasTransfers = $derived(from.value?.items.some((proposal) => proposal.from));

  function select(proposal: Proposal, isSelected: boolean) {
    if (isSelected) selected.set(identify(proposal), proposal);
    else selected.delete(identify(proposal));
  }

  /** What was accepted, if a person has named it or the proposal has changed since. */
  function findOtherQuantity({ answer }: Proposal, quantity: number) {
    if (!quantity) return undefined;
    return answer?.quantity || (answer?.proposed === quantity ? undefined : answer?.proposed);
  }
</script>

<List {from} empty={t("No proposal matches. Proposals need sales history, and must be enabled in the stock policy.")}>
  {#snippet row(proposal)}
    {const { decimals, stock } = $derived(proposal)}
    {const quantity = $derived(findTaskQuantity(proposal))}
    {const reviewed = $derived((stock ?? proposal.from_stock)?.reviewed)}
    {const accepted = $derived(findOtherQuantity(proposal, quantity))}
    <Cell label={t("Select")} controls wide>
      {#if proposal.state}
        <input
          type="checkbox"
          aria-label={t("Select {item}", { item: proposal.sku || proposal.query })}
          bind:checked={() => selected.has(identify(proposal)), (isChecked) => select(proposal, isChecked)}
        />
      {/if}
    </Cell>
    <Cell label={t("Proposal")} wide>
      <strong>{nameCode(proposal.kind)}</strong>
      {#if proposal.answer}<Badge
          code={proposal.state}
          text={proposal.state === "accepted" ? t("Accepted") : undefined}
        />{/if}
      {#if Number(proposal.suggested)}
        <div>
          {t("from {price} to {suggested}", {
            price: formatMoney(proposal.price, proposal.currency),
            suggested: formatMoney(proposal.suggested, proposal.currency),
          })}
          {#if describePriceScope(proposal)}<small>· {describePriceScope(proposal)}</small>{/if}
        </div>
      {/if}
      <p class="muted">{formatSentence(proposal.because)}</p>
      {#if reviewed}<small class="note">{t("Stock as of {time}", { time: formatTime(reviewed) })}</small>{/if}
    </Cell>
    <Cell label={t("Item")}>
      {#if proposal.sku}<Ref kind="item" id={proposal.sku} />{:else}“{proposal.query}”{/if}
    </Cell>
    <Cell label={t("For location")}>
      <Ref kind="place" id={proposal.location} />
      {#if describePools(proposal)}<small class="note">{describePools(proposal)}</small>{/if}
    </Cell>
    {#if hasTransfers}
      <Cell label={t("From location")}>
        <Ref kind="place" id={proposal.from} />
        {#if proposal.from_stock}<StockNote stock={proposal.from_stock} {decimals} />{/if}
      </Cell>
    {/if}
    <Cell label={t("Quantity")} numeric>
      <span class="quantity">
        {quantity ? formatQuantity(accepted ?? quantity, decimals) : "–"}
        {#if proposal.state}<QuantityButton proposal={{ ...proposal, quantity, accepted }} {onchoose} />{/if}
      </span>
      {#if accepted && accepted !== quantity}
        <small class="quantity note">
          {t("{quantity} proposed", { quantity: formatQuantity(quantity, decimals) })}
        </small>
      {/if}
    </Cell>
    <Cell label={t("Available")} numeric>
      {#if stock}
        {formatQuantity(stock.available, decimals)}
        {#if stock.in_transit}
          <small class="note">
            {t("{quantity} in transit", { quantity: formatQuantity(stock.in_transit, decimals) })}
          </small>
        {/if}
      {:else}–{/if}
    </Cell>
    <Cell label={t("Sold per day")} numeric value={stock ? formatRate(stock, decimals) : ""} />
    <Cell
      label={t("At stake")}
      numeric
      value={Number(proposal.stake) ? formatMoney(proposal.stake, proposal.currency) : ""}
    />
    <Cell label={t("Confidence")} value={nameCode(proposal.confidence)} />
    <Cell label={t("Response")} controls wide>
      {#if proposal.state}<div class="answer"><AnswerProposal {proposal} ondone={onanswer} /></div>{/if}
    </Cell>
  {/snippet}
</List>

<style>
  input {
    display: block;
  }
  .quantity {
    white-space: nowrap;
  }
  .note {
    display: block;
  }
  /* Rows have several lines anyway, and the text columns need the width. */
  @container (width >= 540px) {
    .answer > :global(div),
    .answer :global(span) {
      display: grid;
    }
  }
</style>
