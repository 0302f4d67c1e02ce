<!-- @component The totals, chart and rows of any measure. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import ReportChart from "./ReportChart.svelte";
  import ReportTable from "./ReportTable.svelte";
  import { isFigure, listShownColumns } from "./report";

  let { report }: { report: Schemas["ReportBody"] } = $props();
  /** Drawing this many takes seconds, so it waits for a wish, such as to sort all stores of a chain. */
  const mostRows = 5000;
  let maxRows = $state(50);
  const rows = $derived(report.rows ?? []);
  const totals = $derived(report.totals ?? []);
  const columns = $derived(listShownColumns(report));
  // A total has nothing in the dimensions that it is summed over.
  const totalColumns = $derived(columns.filter(({ column, at }) => isFigure(column) || totals[0]?.[at] !== null));

  function describeCut(all: unknown[]) {
    if (all.length <= maxRows) return "";
    return t("The first {shown, number} of {count, number} rows. “Download CSV” has all.", {
      shown: maxRows,
      count: all.length,
    });
  }
</script>

{#if totals.length && totalColumns.length < columns.length}<Card title={t("Total")} about={describeCut(totals)}>
    <ReportTable columns={totalColumns} rows={totals.slice(0, maxRows)} partial={totals.length > maxRows} />
  </Card>{/if}
{#if rows.length}<ReportChart {rows} {columns} />{/if}
<Card title={t("All figures")} about={describeCut(rows)}>
  {#snippet actions()}
    {#if rows.length > maxRows && maxRows < mostRows}
      <button onclick={() => (maxRows = mostRows)}>
        {rows.length > mostRows ? t("Show {count, number}", { count: mostRows }) : t("Show all")}
      </button>
    {/if}
  {/snippet}
  <ReportTable {columns} rows={rows.slice(0, maxRows)} partial={rows.length > maxRows} />
</Card>
