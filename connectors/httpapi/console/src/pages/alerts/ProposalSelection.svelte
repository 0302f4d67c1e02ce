<!-- @component Answers the selected proposals at once. Those that fail stay selected, and are listed with the reason. -->
<script lang="ts">
  import CheckIcon from "@lucide/svelte/icons/check";
  import XIcon from "@lucide/svelte/icons/x";
  import type { SvelteMap } from "svelte/reactivity";
  import { toast } from "$lib/toast.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Notice from "$ui/Notice.svelte";
  import Ref from "$ui/Ref.svelte";
  import { answerAll, identify, type Proposal, type Verdict } from "./proposals";

  interface Props {
    /** By their identity. */
    selected: SvelteMap<string, Proposal>;
    shown: Proposal[];
    ondone: () => Promise<unknown>;
  }
  let { selected, shown, ondone }: Props = $props();
  let faults = $state.raw<ReadonlyMap<string, string>>();
  let busy = $state(false);
  const answerable = $derived(shown.filter((proposal) => proposal.state));
  const failed = $derived([...selected].filter(([id]) => faults?.has(id)));

  function selectPage() {
    for (const proposal of answerable) selected.set(identify(proposal), proposal);
  }

  function clearSelection() {
    selected.clear();
    faults = undefined;
  }

  async function answerSelected(outcome: Verdict) {
    const proposals = [...selected.values()];
    busy = true;
    const refused = await answerAll(proposals, outcome);
    for (const id of proposals.map(identify)) if (!refused.has(id)) selected.delete(id);
    faults = refused;
    busy = false;
    const count = proposals.length - refused.size;
    const text =
      outcome === "accepted"
        ? t("{count, plural, one {# proposal was} other {# proposals were}} accepted.", { count })
        : t("{count, plural, one {# proposal was} other {# proposals were}} declined.", { count });
    Object.assign(toast, { text: count ? text : "", failed: false });
    await ondone();
  }
</script>

{#if answerable.length || selected.size}
  <div class="selection stack">
    <div class="inline spread">
      <div class="inline">
        <button type="button" disabled={busy || !answerable.length} onclick={selectPage}>
          {t("Select this page")}
        </button>
        {#if selected.size}
          <button type="button" disabled={busy} onclick={clearSelection}>{t("Clear the selection")}</button>
        {/if}
        <span class="muted" aria-live="polite">{t("{count, number} selected", { count: selected.size })}</span>
      </div>
      <div class="inline">
        <button type="button" disabled={busy || !selected.size} onclick={() => answerSelected("accepted")}>
          <CheckIcon size={14} />{t("Accept selected")}
        </button>
        <button type="button" disabled={busy || !selected.size} onclick={() => answerSelected("declined")}>
          <XIcon size={14} />{t("Decline selected")}
        </button>
      </div>
    </div>
    {#if failed.length}
      <Notice
        tone="bad"
        title={t(
          "{count, plural, one {# proposal could not be updated, and stays} other {# proposals could not be updated, and stay}} selected",
          { count: failed.length },
        )}
      >
        <ul>
          {#each failed as [id, proposal] (id)}
            <li class="inline">
              <span>{nameCode(proposal.kind)}</span>
              {#if proposal.sku}<Ref kind="item" id={proposal.sku} />{:else}<span>“{proposal.query}”</span>{/if}
              {#if proposal.location}<Ref kind="place" id={proposal.location} />{/if}
              <span>{faults?.get(id)}</span>
            </li>
          {/each}
        </ul>
      </Notice>
    {/if}
  </div>
{/if}

<style>
  .selection {
    padding: 10px var(--gap);
    border-bottom: 1px solid var(--line);
  }
</style>
