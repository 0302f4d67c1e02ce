<script lang="ts">
  import type { SvelteMap } from "svelte/reactivity";
  import type { Answer } from "$lib/api";
  import { formatMoney, formatQuantity, formatSentence } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import AnswerProposal from "./AnswerProposal.svelte";
  import QuantityButton from "./QuantityButton.svelte";
  import { type Changeable, identify, type Proposal } from "./proposals";

  interface Props {
    from: Poll<Answer<"/v1/proposals">>;
    /** By their identity. */
    selected: SvelteMap<string, Proposal>;
    onanswer: () => Promise<unknown>;
    onchoose: (proposal: Changeable) => void;
  }
  let { from, selected, onanswer, onchoose }: Props = $props();

  function select(proposal: Proposal, isSelected: boolean) {
    if (isSelected) selected.set(identify(proposal), proposal);
    else selected.delete(identify(proposal));
  }

  /** What was accepted, if a person has named it or the proposal has changed since. */
  function findOtherQuantity({ answer, quantity }: Proposal) {
    return answer?.quantity || (answer?.proposed === quantity ? undefined : answer?.proposed);
  }
</script>

<List {from} empty={t("No proposal matches. Proposals need sales history, and must be enabled in the stock policy.")}>
  {#snippet row(proposal)}
    {const accepted = $derived(findOtherQuantity(proposal))}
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
      <p class="muted">{formatSentence(proposal.because)}</p>
    </Cell>
    <Cell label={t("Item")}>
      {#if proposal.sku}<Ref kind="item" id={proposal.sku} />{:else}“{proposal.query}”{/if}
    </Cell>
    <Cell label={t("For location")}><Ref kind="place" id={proposal.location} /></Cell>
    <Cell label={t("From location")}><Ref kind="place" id={proposal.from} /></Cell>
    <Cell label={t("Quantity")} numeric>
      <span class="quantity">
        {proposal.quantity ? formatQuantity(accepted ?? proposal.quantity, proposal.decimals) : "–"}
        {#if proposal.state}<QuantityButton proposal={{ ...proposal, accepted }} {onchoose} />{/if}
      </span>
      {#if accepted && accepted !== proposal.quantity}
        <small class="quantity proposed">
          {t("{quantity} proposed", { quantity: formatQuantity(proposal.quantity, proposal.decimals) })}
        </small>
      {/if}
    </Cell>
    <Cell
      label={t("At stake")}
      numeric
      value={Number(proposal.stake) ? formatMoney(proposal.stake, proposal.currency) : ""}
    />
    <Cell label={t("Confidence")} value={nameCode(proposal.confidence)} />
    <Cell label={t("Response")} controls wide>
      {#if proposal.state}<AnswerProposal {proposal} ondone={onanswer} />{/if}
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
  .proposed {
    display: block;
  }
</style>
