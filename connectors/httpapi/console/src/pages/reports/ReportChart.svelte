<script lang="ts">
  import { formatSentence } from "$lib/format";
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import { formatCell, formatComparison, isFigure, type ShownColumn } from "./report";

  let { rows, columns }: { rows: (unknown[] | null)[]; columns: ShownColumn[] } = $props();
  const maxBars = 31;
  // Shares and amounts come first, because counts are mostly what those are computed from.
  const figures = $derived(
    columns
      .filter(({ column }) => isFigure(column))
      .sort((a, b) => Number(a.column.type === "count") - Number(b.column.type === "count")),
  );
  const figure = $derived(figures.find(({ column }) => column.name === route.query.figure) ?? figures[0]);
  const isOverTime = $derived(["day", "month"].includes(columns[0]?.column.type ?? ""));

  /** Amounts in different currencies must not share a scale, so each currency gets its own chart. */
  function buildCharts(shown: ShownColumn) {
    const currency = columns.find(({ column }) => column.name === "currency" && shown.column.type === "money");
    const bars = rows.map((row) => {
      const cell = row?.[shown.at];
      const names = columns
        .filter(({ column, at }) => !isFigure(column) && (at < shown.at || row?.[at]))
        .map(({ column, at }) => formatCell(row?.[at], column));
      const comparison = formatComparison(row ?? [], shown);
      return {
        name: names.join(" · ") || "Total",
        size: Number(cell),
        text: formatCell(cell, shown.column) + (comparison && ` (${comparison})`),
        currency: currency && row?.[currency.at],
      };
    });
    return [...new Set(bars.map((bar) => bar.currency))].map((currency) => {
      const own = bars.filter((bar) => bar.currency === currency);
      return isOverTime ? own.slice(-maxBars) : own.sort((a, b) => b.size - a.size).slice(0, maxBars);
    });
  }
</script>

{#if figure}<Tabs name="figure" codes={figures.map(({ column }) => column.name)} /><Card
    title={nameCode(figure.column.name)}
    about={formatSentence(figure.column.help.replaceAll("_", " "))}
  >
    {#snippet actions()}{#if rows.length > maxBars}<small>
          The {maxBars}
          {isOverTime ? "latest" : "largest"}
        </small>{/if}{/snippet}
    {#each buildCharts(figure) as bars, index (index)}<BarChart {bars} />{/each}
  </Card>{/if}
