<!-- @component The totals, chart and rows of any measure. The node sorts and pages a report that is longer than a page. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Pager from "$ui/Pager.svelte";
  import type { Sort } from "$ui/cells";
  import ReportChart from "./ReportChart.svelte";
  import ReportTable from "./ReportTable.svelte";
  import { isFigure, listShownColumns, nameColumn, rowsOfPage, type ReadRows } from "./report";

  let { report, readRows }: { report: Schemas["ReportBody"]; readRows: ReadRows } = $props();
  const totals = $derived(report.totals ?? []);
  const columns = $derived(listShownColumns(report));
  // A total has nothing in the dimensions that it is summed over.
  const totalColumns = $derived(columns.filter(({ column, at }) => isFigure(column) || totals[0]?.[at] !== null));

  const offset = $derived(Number(route.query.after) || 0);
  // The address may still name a column of another grouping.
  const sorted = $derived(columns.find(({ column }) => column.name === route.query.sort?.replace(/^-/, "")));
  const sort = $derived(sorted && route.query.sort);
  const page = new Poll(async () => (sort || offset ? readRows({ sort, offset, limit: rowsOfPage }) : report), {
    everyMs: 0,
    lingers: true,
    lapses: true,
  });

  const readSort = () => sorted && { label: nameColumn(sorted.column.name), descending: sort !== sorted.column.name };

  function openSort(chosen?: Sort) {
    const name = columns.find(({ column }) => nameColumn(column.name) === chosen?.label)?.column.name;
    route.open(route.linkWith({ sort: chosen?.descending ? `-${name}` : name }));
  }
</script>

{#if totals.length && totalColumns.length < columns.length}
  <Card title={t("Total")}><ReportTable columns={totalColumns} rows={totals} /></Card>
{/if}
{#if report.row_count}<ReportChart {report} {readRows} />{/if}
<Card
  title={t("All figures")}
  about={report.more_rows
    ? t("{count, number} rows. Sorting and “Download CSV” cover all rows.", { count: report.row_count })
    : ""}
>
  <Loaded from={page}>
    {#snippet children(shown)}
      {#if shown.run !== report.run}
        <p class="padded muted">
          {t("These rows were counted later than the total above. Refresh to make them agree.")}
        </p>
      {/if}
      <ReportTable columns={listShownColumns(shown)} rows={shown.rows ?? []} presorted bind:sort={readSort, openSort} />
      <Pager next={shown.more_rows ? String(offset + rowsOfPage) : undefined} />
    {/snippet}
  </Loaded>
</Card>
