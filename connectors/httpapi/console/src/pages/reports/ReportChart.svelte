<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import {
    explainHelp,
    formatComparison,
    formatShown,
    isFigure,
    listShownColumns,
    nameColumn,
    type ReadRows,
    type ShownColumn,
  } from "./report";

  let { report, readRows }: { report: Schemas["ReportBody"]; readRows: ReadRows } = $props();
  const columns = $derived(listShownColumns(report));
  const maxBars = 31;
  // Shares and amounts come first, because counts are mostly what those are computed from.
  const figures = $derived(
    columns
      .filter(({ column }) => isFigure(column))
      .sort((a, b) => Number(a.column.type === "count") - Number(b.column.type === "count")),
  );
  const figure = $derived(figures.find(({ column }) => column.name === route.query.figure) ?? figures[0]);
  const isOverTime = $derived(["day", "month"].includes(columns[0]?.column.type ?? ""));

  /** Returns the rows from which the bars are taken, in the order of time if they have one. */
  async function readBarRows() {
    if (!report.more_rows || !figure) return report.rows ?? [];
    if (!isOverTime) return (await readRows({ sort: `-${figure.column.name}`, limit: maxBars })).rows ?? [];
    const currencies = new Set(report.totals?.map((total) => total?.[figure.currency])).size || 1;
    const latest = await readRows({ sort: `-${columns[0]?.column.name}`, limit: maxBars * currencies });
    return latest.rows?.toReversed() ?? [];
  }
  const barRows = new Poll(readBarRows, { everyMs: 0 });

  /** Amounts in different currencies must not share a scale, so each currency gets its own chart. */
  function buildCharts(rows: (unknown[] | null)[], shown: ShownColumn) {
    const currency = columns.find(({ column }) => column.name === "currency" && shown.column.type === "money");
    const bars = rows.map((row) => {
      const cell = row?.[shown.at];
      const names = columns
        .filter(({ column, at }) => !isFigure(column) && (at < shown.at || row?.[at]))
        .map((each) => formatShown(row, each));
      const comparison = formatComparison(row ?? [], shown);
      return {
        name: names.join(" · ") || t("Total"),
        size: Number(cell),
        text: formatShown(row, shown) + (comparison && ` (${comparison})`),
        currency: currency && row?.[currency.at],
      };
    });
    return [...new Set(bars.map((bar) => bar.currency))].map((currency) => {
      const own = bars.filter((bar) => bar.currency === currency);
      return isOverTime ? own.slice(-maxBars) : own.sort((a, b) => b.size - a.size).slice(0, maxBars);
    });
  }
</script>

{#if figure}<Tabs name="figure" nameChoice={nameColumn} codes={figures.map(({ column }) => column.name)} /><Card
    title={nameColumn(figure.column.name)}
    about={explainHelp(figure.column.help)}
  >
    {#snippet actions()}{#if report.row_count > maxBars}<small>
          {isOverTime ? t("The {count} latest", { count: maxBars }) : t("The {count} largest", { count: maxBars })}
        </small>{/if}{/snippet}
    <Loaded from={barRows}>
      {#snippet children(rows)}
        {#each buildCharts(rows, figure) as bars, index (index)}<BarChart {bars} />{/each}
      {/snippet}
    </Loaded>
  </Card>{/if}
