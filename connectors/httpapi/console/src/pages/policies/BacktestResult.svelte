<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatSentence, formatTime } from "$lib/format";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Cell from "$ui/Cell.svelte";
  import Notice from "$ui/Notice.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import { compareRuns } from "./figures";

  let { result }: { result: Schemas["Result"] } = $props();
  const [history, draft] = $derived(result.runs ?? []);
</script>

{#if history && draft}
  <div class="stack padded part">
    <div>
      <h3>
        {t("Decisions that differ: {differing, number} of {decisions, number}", {
          differing: draft.differing,
          decisions: draft.decisions,
        })}
      </h3>
      <small>{t("From {from} to {to}", { from: formatTime(result.from), to: formatTime(result.to) })}</small>
    </div>
    {#each result.warnings ?? [] as warning, index (index)}<Notice tone="warn" title={formatSentence(warning)} />{/each}
  </div>
  <Table rows={compareRuns(history, draft)} empty="">
    {#snippet row({ name, before, after, change })}
      <Cell label={t("Metric")} wide value={name} />
      <Cell label={t("Actual")} numeric value={before} />
      <Cell label={t("With the draft")} numeric value={after} />
      <Cell label={t("Difference")} numeric value={change} />
    {/snippet}
  </Table>
  {#if draft.differences?.length}
    <h3 class="padded part">{t("The decisions that differ most")}</h3>
    <Table rows={draft.differences} empty="">
      {#snippet row(difference)}
        <Cell label={t("About")} wide>
          {#if difference.order}<Ref kind="order" id={difference.order} />{:else}{nameCode(
              difference.trigger ?? "",
            )}{/if}
        </Cell>
        <Cell label={t("Actual")} value={translateSentence(difference.history.summary)} />
        <Cell label={t("With the draft")} value={translateSentence(difference.trial.summary)} />
      {/snippet}
    </Table>
  {/if}
  <p class="padded part">
    <small>
      {t("Both runs are costed at the rates that were active at the time.")}
      {translateSentence(result.caveat)}
    </small>
  </p>
{/if}

<style>
  .part {
    border-top: 1px solid var(--line);
  }
</style>
