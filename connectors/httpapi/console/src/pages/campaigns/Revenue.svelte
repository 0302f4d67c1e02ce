<!-- @component What one campaign has cost and earned. -->
<script lang="ts">
  import { getAbortSignal } from "svelte";
  import type { Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import { t, translateSentence } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import { listShownColumns, runReport } from "../reports/report";
  import ReportTable from "../reports/ReportTable.svelte";
  import SpendDialog from "./SpendDialog.svelte";

  let { campaign }: { campaign: string } = $props();
  let isRecording = $state(false);
  const run = $derived({ question: { measure: "campaigns", by: "total", campaign }, signal: getAbortSignal() });
  const answer = new Poll(
    async (): Promise<Schemas["ReportBody"]> => (await runReport(run.question, run.signal)).json(),
    { everyMs: 0 },
  );

  function onclose() {
    isRecording = false;
    void answer.refresh();
  }
</script>

{#each answer.value?.warnings ?? [] as title (title)}<Notice tone="warn" title={translateSentence(title)} />{/each}
<Card title={t("Cost and revenue")}>
  {#snippet actions()}
    <div class="inline">
      <button onclick={answer.refresh}>{t("Refresh")}</button>
      {#if session.allowsEvent("campaign.spent")}<button onclick={() => (isRecording = true)}>
          {t("Record spend")}
        </button>{/if}
    </div>
  {/snippet}
  <Loaded from={answer}>
    {#snippet children(report)}
      {#if report.rows?.length}<ReportTable columns={listShownColumns(report)} rows={report.rows} />
      {:else}<Empty text={t("No click, cost or sale references this campaign yet.")} />{/if}
    {/snippet}
  </Loaded>
</Card>
{#if isRecording}<SpendDialog {campaign} {onclose} />{/if}
