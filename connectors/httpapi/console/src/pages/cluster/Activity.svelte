<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatDuration, formatRounded } from "$lib/format";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import TimeChart from "$ui/TimeChart.svelte";
  import { listTimes, watchHistory } from "./history";

  const history = watchHistory("points");
  const points = $derived(history.value?.points ?? []);
  const times = $derived(listTimes(points));
  const output = session.isRetail ? "decisions" : "records";
  const tooEarly = t("The chart begins ten seconds after the node has started.");
  const readSeries = (field: Exclude<keyof Schemas["ActivityPoint"], "time">) =>
    points.map((point) => point[field] ?? null);
</script>

<div class="halves">
  <Card title={t("Throughput")} about={t("Per second, over the last hour.")}>
    <Loaded from={history}>
      {#if points.length < 2}<Empty text={tooEarly} />{:else}<TimeChart
          label={t("Throughput chart")}
          names={[session.isRetail ? t("Decisions") : t("Records"), t("Events")]}
          data={[times, readSeries(output), readSeries("events")]}
          format={formatRounded}
        />{/if}
    </Loaded>
  </Card>
  <Card title={t("Latency")} about={t("Time from an event’s arrival until it is applied.")}>
    <Loaded from={history}>
      {#if points.length < 2}<Empty text={tooEarly} />{:else if points.some((point) => point.apply_p50_us)}<TimeChart
          label={t("Latency chart")}
          names={[t("Median"), t("99th percentile")]}
          data={[times, readSeries("apply_p50_us"), readSeries("apply_p99_us")]}
          format={formatDuration}
        />{:else}<Empty
          text={t("Only a leader measures latency, and only while events arrive. Open the console on a leader node.")}
        />{/if}
    </Loaded>
  </Card>
</div>
