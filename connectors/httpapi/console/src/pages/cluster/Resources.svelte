<!-- @component What the node that answers has used in the last hour, and how far the archive was behind. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatDuration, formatRounded, formatShare } from "$lib/format";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import TimeChart from "$ui/TimeChart.svelte";
  import { listTimes, watchHistory } from "./history";

  interface Chart {
    title: string;
    about: string;
    label: string;
    name: string;
    read: (point: Schemas["ResourcePoint"]) => number | undefined;
    format: (value: number) => string;
  }

  let { node: firstNode, hasArchive }: { node: string; hasArchive: boolean } = $props();
  const history = watchHistory("resources");
  const points = $derived(history.value?.points ?? []);
  const node = $derived(history.value?.node ?? firstNode);
  const last = $derived(points.at(-1));

  function chooseUnit(bytes: number) {
    const size = bytes < 2 ** 30 ? 2 ** 20 : 2 ** 30;
    return { size, format: (value: number) => `${formatRounded(value)}\u00a0${size === 2 ** 20 ? "MiB" : "GiB"}` };
  }

  function formatBytes(bytes: number): string {
    const { size, format } = chooseUnit(bytes);
    return format(bytes / size);
  }

  /** Draws sizes in their unit, so that the axis has round numbers. */
  function plotBytes(readBytes: Chart["read"]): Pick<Chart, "read" | "format"> {
    const { size, format } = chooseUnit(Math.max(0, ...points.map((point) => readBytes(point) ?? 0)));
    return {
      read(point) {
        const bytes = readBytes(point);
        return bytes && bytes / size;
      },
      format,
    };
  }

  const processor: Chart = $derived({
    title: t("CPU"),
    about: last
      ? t("Node {node}, as a share of its {cores, plural, one {# core} other {# cores}}.", { node, cores: last.cores })
      : t("Node {node}.", { node }),
    label: t("CPU chart"),
    name: t("In use"),
    read: (point) => point.busy_cores / point.cores,
    format: formatShare,
  });
  const memory: Chart = $derived({
    title: t("Memory"),
    about: last?.memory_limit_bytes
      ? t("Node {node}. Memory limit: {size}.", { node, size: formatBytes(last.memory_limit_bytes) })
      : t("Node {node}.", { node }),
    label: t("Memory chart"),
    name: t("In use"),
    ...plotBytes((point) => point.memory_bytes),
  });
  const disk: Chart = $derived({
    title: t("Disk"),
    about: last?.disk_size_bytes
      ? t("Node {node}. Disk size: {size}.", { node, size: formatBytes(last.disk_size_bytes) })
      : t("Node {node}.", { node }),
    label: t("Disk chart"),
    name: t("Free space"),
    ...plotBytes((point) => (point.disk_size_bytes ? point.disk_free_bytes : undefined)),
  });
  const lag: Chart = $derived({
    title: t("Archive lag"),
    about: t("The group with the highest lag, as reported by node {node}.", { node }),
    label: t("Archive lag chart"),
    name: t("Behind by"),
    read: (point) => point.archive_lag_seconds,
    format: (seconds) => formatDuration(seconds * 1e6),
  });
</script>

<div class="halves">
  {#each hasArchive ? [processor, memory, disk, lag] : [processor, memory, disk] as chart (chart.title)}
    {const values = $derived(points.map((point) => chart.read(point) ?? null))}
    <Card title={chart.title} about={chart.about}>
      <Loaded from={history}>
        {#if points.length < 2}
          <Empty text={t("The chart begins ten seconds after the node has started.")} />
        {:else if values.every((value) => value === null)}
          <Empty text={t("This node’s operating system does not report this metric.")} />
        {:else}
          <TimeChart
            label={chart.label}
            names={[chart.name]}
            data={[listTimes(points), values]}
            format={chart.format}
          />
        {/if}
      </Loaded>
    </Card>
  {/each}
</div>

<style>
  .halves > :global(:last-child:nth-child(odd)) {
    grid-column: 1 / -1;
  }
</style>
