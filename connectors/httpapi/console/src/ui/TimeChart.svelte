<script lang="ts">
  import uPlot from "uplot";
  import "uplot/dist/uPlot.min.css";
  import { theme } from "$lib/theme.svelte";
  import { locale } from "$lib/translate";
  import Legend from "./Legend.svelte";

  interface Props {
    label: string;
    names: string[];
    /** Seconds since 1970, and then the values of each name. */
    data: uPlot.AlignedData;
    format: (value: number) => string;
  }
  let { label, names, data, format }: Props = $props();
  let width = $state(0);
  let pointed = $state<number | null>();

  const height = 130;
  const index = $derived(pointed ?? data[0].length - 1);
  const legend = $derived(
    names.map((name, series) => {
      const value = data[series + 1]?.[index];
      return `${name}: ${typeof value === "number" ? format(value) : "–"}`;
    }),
  );

  function formatTick(seconds: number, step: number) {
    return new Date(seconds * 1000).toLocaleTimeString(locale, {
      timeStyle: step < 60 ? "medium" : "short",
      hourCycle: "h23",
    });
  }

  function drawChart(element: HTMLElement) {
    const style = getComputedStyle(element);
    const axis = { stroke: () => style.color, font: "11px Inter, sans-serif", ticks: { show: false } };
    const series = names.map((_, position) => {
      const stroke = style.getPropertyValue(`--series-${position}`);
      return { stroke, fill: `${stroke}1a`, width: 1.5, points: { fill: stroke, size: 4 } };
    });
    const options: uPlot.Options = {
      width: element.clientWidth,
      height,
      legend: { show: false },
      cursor: { y: false, drag: { x: false } },
      scales: { y: { range: (_chart, _min, max) => [0, max * 1.15 || 1] } },
      series: [{}, ...series],
      axes: [
        {
          ...axis,
          size: 22,
          space: 64,
          incrs: [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600], // seconds; less would repeat a label
          grid: { show: false },
          values: (_chart, ticks, _axis, _space, step) => ticks.map((tick) => formatTick(tick, step)),
        },
        {
          ...axis,
          size: 62,
          space: 24,
          grid: { stroke: "#8882", width: 1 },
          values: (_chart, ticks) => ticks.map(format),
        },
      ],
      hooks: { setCursor: [({ cursor }) => (pointed = cursor.idx)] },
    };
    const chart = new uPlot(options, undefined, element);
    $effect(() => chart.setData(data));
    $effect(() => chart.setSize({ width, height }));
    return () => chart.destroy();
  }
</script>

<div class="padded">
  <Legend names={legend} />{#key theme.name}<div
      class="muted"
      role="img"
      aria-label={label}
      bind:clientWidth={width}
      {@attach drawChart}
    ></div>{/key}
</div>
