<script lang="ts">
  import { type Answer, get } from "$lib/api";
  import { formatDuration, formatRounded } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import TimeChart from "$ui/TimeChart.svelte";

  let known: NonNullable<Answer<"/v1/activity">["points"]> = [];
  const history = new Poll(async () => {
    const earlier = known;
    const { points, step_seconds } = await get("/v1/activity", { after: earlier.at(-1)?.time });
    known = [...earlier, ...(points ?? [])].slice(-3600 / step_seconds);
    return known;
  });
  const points = $derived(history.value ?? []);
  const times = $derived(points.map((point) => Date.parse(point.time) / 1000));
  const output = session.isRetail ? "decisions" : "records";
  const tooEarly = "The chart begins ten seconds after the node has started.";
  const readSeries = (field: Exclude<keyof (typeof known)[number], "time">) =>
    points.map((point) => point[field] ?? null);
</script>

<div class="halves">
  <Card title="Rate" about="Per second, over the last hour.">
    <Loaded from={history}>
      {#if points.length < 2}<Empty text={tooEarly} />{:else}<TimeChart
          label="Chart of the rate"
          names={[nameCode(output), "Events"]}
          data={[times, readSeries(output), readSeries("events")]}
          format={formatRounded}
        />{/if}
    </Loaded>
  </Card>
  <Card title="Latency" about="From an event’s arrival until it has taken effect.">
    <Loaded from={history}>
      {#if points.length < 2}<Empty text={tooEarly} />{:else if points.some((point) => point.apply_p50_us)}<TimeChart
          label="Chart of the latency"
          names={["Typical", "Slowest 1%"]}
          data={[times, readSeries("apply_p50_us"), readSeries("apply_p99_us")]}
          format={formatDuration}
        />{:else}<Empty
          text="Only a leader measures this, while events arrive. Open the console of a node that leads."
        />{/if}
    </Loaded>
  </Card>
</div>
