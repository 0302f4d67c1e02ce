<script lang="ts">
  import { getAbortSignal } from "svelte";
  import DownloadIcon from "@lucide/svelte/icons/download";
  import { get } from "$lib/api";
  import { formatTime } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { hasStatus } from "$lib/request";
  import { route } from "$lib/route.svelte";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Action from "$ui/Action.svelte";
  import Filter from "$ui/Filter.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import LiftReport from "./LiftReport.svelte";
  import ReportFigures from "./ReportFigures.svelte";
  import { downloadReport, explainHelp, followRun, nameColumn, readReport, rowsOfPage, runReport } from "./report";

  let { id }: { id: string } = $props();
  let percent = $state(0);
  const catalogue = new Poll(() => get("/v1/reports", { measure: id }), { everyMs: 0 });
  const measure = $derived(catalogue.value?.measures?.find((each) => each.name === id));
  const dimensions = $derived(measure?.dimensions ?? []);

  // Taken apart, so that choosing another figure for the chart does not run the report again.
  const { by, also, from, to, place, brand, compare, days } = $derived(route.query);
  const run = $derived({
    question: {
      measure: id,
      by: by && also && by !== also ? `${by},${also}` : by,
      from,
      to,
      place,
      brand,
      compare: from && to ? compare : undefined,
      local_days: days && "true",
    },
    signal: getAbortSignal(),
  });
  const answer = new Poll(
    async () => {
      percent = 0;
      const { question, signal } = run;
      const limit = id === "lift" ? undefined : String(rowsOfPage); // lift shows all its rows
      const response = await runReport({ ...question, limit }, signal, (done) => (percent = done));
      const report = await readReport(response);
      return { report, readRows: followRun(question, report.run, signal) };
    },
    { everyMs: 0 },
  );
</script>

<Page title={nameCode(id)} about={explainHelp(measure?.help ?? "")}>
  {#snippet actions()}<button onclick={answer.refresh}>{t("Refresh")}</button>
    <Action run={() => downloadReport(run.question)}><DownloadIcon size={14} />{t("Download CSV")}</Action>{/snippet}
  <Loaded from={catalogue}>
    <div class="fields">
      {#if dimensions.length > (measure?.always_by?.length ?? 0)}<Filter
          name="by"
          label={t("Group by")}
          codes={dimensions}
          nameChoice={nameColumn}
          unset={measure?.default_by?.map(nameColumn).join(", ") || t("Default")}
        />{/if}
      {#if by}<Filter
          name="also"
          label={t("Then by")}
          codes={dimensions}
          nameChoice={nameColumn}
          unset={t("Nothing")}
        />{/if}
      {#if dimensions.includes("place")}<PlaceFilter name="place" />{/if}
      {#if dimensions.includes("brand")}<Filter name="brand" label={t("Brand")} />{/if}
      {#if dimensions.includes("day")}<Filter name="from" label={t("First day")} type="date" /><Filter
          name="to"
          label={t("Last day")}
          type="date"
        /><Filter name="compare" label={t("Compare with")} codes={["previous", "year"]} unset={t("Nothing")} /><Filter
          name="days"
          label={t("Days")}
          codes={["local_days"]}
          unset={t("Default")}
        />{/if}
    </div>
  </Loaded>
  {#if compare && !(from && to)}<Notice tone="info" title={t("To compare, choose the first and the last day.")} />{/if}
  {#if percent && !answer.value && !answer.error}<p class="muted">
      {t("{percent}% of the data has been read…", { percent })}
    </p>{/if}
  {#if !hasStatus(catalogue.error, 404)}<Loaded from={answer}>
      {#snippet children({ report, readRows })}
        {#each report.warnings ?? [] as title (title)}<Notice tone="warn" title={translateSentence(title)} />{/each}
        {#if report.compared}<p class="muted">
            {t("Compared with {from} to {to}.", { from: report.compared.from, to: report.compared.to })}
          </p>{/if}
        {#if report.question.measure === "lift"}<LiftReport {report} />{:else}<ReportFigures {report} {readRows} />{/if}
        {const time = $derived(report.positions?.[0]?.log_time)}
        <small>
          {#if time}{t("As of {time}.", { time: formatTime(time) })}{/if}
          {report.limits?.map(translateSentence).join(" ")}
        </small>{/snippet}
    </Loaded>{/if}
</Page>
