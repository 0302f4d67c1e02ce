<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import { formatCell, isFigure } from "./report";

  let { report }: { report: Schemas["ReportBody"] } = $props();
  const maxBars = 31;
  const columns = $derived(report.columns ?? []);
  // Shares and amounts come first, because counts are mostly what those are computed from.
  const figures = $derived(
    columns.filter(isFigure).sort((a, b) => Number(a.type === "count") - Number(b.type === "count")),
  );
  const figure = $derived(figures.find((column) => column.name === route.query.figure) ?? figures[0]);
  const isOverTime = $derived(columns[0]?.type === "day" || columns[0]?.type === "month");

  /** Amounts in different currencies must not share a scale, so each currency gets its own chart. */
  function buildCharts(shown: Schemas["Column"]) {
    const currencyAt = shown.type === "money" ? columns.findIndex((column) => column.name === "currency") : -1;
    const bars = (report.rows ?? []).map((row) => {
      const cell = row?.[columns.indexOf(shown)];
      const names = columns
        .filter((column) => !isFigure(column))
        .map((column, index) => formatCell(row?.[index], column));
      return {
        name: names.join(" · ") || "Total",
        size: Number(cell),
        text: formatCell(cell, shown),
        currency: row?.[currencyAt],
      };
    });
    return [...new Set(bars.map((bar) => bar.currency))].map((currency) => {
      const own = bars.filter((bar) => bar.currency === currency);
      return isOverTime ? own.slice(-maxBars) : own.sort((a, b) => b.size - a.size).slice(0, maxBars);
    });
  }
</script>

{#if figure}<Tabs name="figure" codes={figures.map((column) => column.name)} /><Card
    title={nameCode(figure.name)}
    about={formatSentence(figure.help.replaceAll("_", " "))}
  >
    {#snippet actions()}{#if (report.rows?.length ?? 0) > maxBars}<small>
          The {maxBars}
          {isOverTime ? "latest" : "largest"}
        </small>{/if}{/snippet}
    {#each buildCharts(figure) as bars, index (index)}<BarChart {bars} />{/each}
  </Card>{/if}
