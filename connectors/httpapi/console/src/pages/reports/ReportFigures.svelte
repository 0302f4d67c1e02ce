<!-- @component The totals, chart and rows of any measure. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatCount } from "$lib/format";
  import Card from "$ui/Card.svelte";
  import ReportChart from "./ReportChart.svelte";
  import ReportTable from "./ReportTable.svelte";
  import { isFigure, listShownColumns } from "./report";

  let { report }: { report: Schemas["ReportBody"] } = $props();
  const maxRows = 200;
  const rows = $derived(report.rows ?? []);
  const totals = $derived(report.totals ?? []);
  const columns = $derived(listShownColumns(report));
  // A total has nothing in the dimensions that it is summed over.
  const totalColumns = $derived(columns.filter(({ column, at }) => isFigure(column) || totals[0]?.[at] !== null));

  function describeCut(all: unknown[]) {
    return all.length > maxRows ? `The first ${maxRows} of ${formatCount(all.length, "row")}. The CSV has all.` : "";
  }
</script>

{#if totals.length && totalColumns.length < columns.length}<Card title="Total" about={describeCut(totals)}>
    <ReportTable columns={totalColumns} rows={totals.slice(0, maxRows)} />
  </Card>{/if}
{#if rows.length}<ReportChart {rows} {columns} />{/if}
<Card title="All figures" about={describeCut(rows)}><ReportTable {columns} rows={rows.slice(0, maxRows)} /></Card>
