<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney, formatNumber, formatRounded, formatShare } from "$lib/format";
  import { type Tone, nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  type Row = Partial<Record<string, string>>;

  let { report }: { report: Schemas["ReportBody"] } = $props();
  const tones: Record<string, Tone> = { higher: "good", lower: "bad", too_little_data: "warn" };
  const rows: Row[] = $derived(
    (report.rows ?? []).map((cells) =>
      Object.fromEntries((report.columns ?? []).map(({ name }, index) => [name, String(cells?.[index] ?? "")])),
    ),
  );
  const namePeriod = (row: Row) => `${row.hold_out}, from version ${row.version}`;
  const nameMetric = (row: Row) => nameCode(row.metric ?? "") + (row.currency ? ` in ${row.currency}` : "");

  function describeArms(period: Row[]): string {
    const arms = period.filter((row) => row.metric === "buyers");
    return arms.map((row) => `${nameCode(row.arm ?? "")}: ${formatNumber(row.customers ?? 0)}`).join(" · ");
  }

  function formatMean(row?: Row): string {
    if (!row?.per_customer) return "";
    if (row.metric === "buyers") return formatShare(row.per_customer);
    const isSizeableAmount = row.metric === "revenue" && Number(row.per_customer) >= 1;
    return isSizeableAmount ? formatMoney(row.per_customer) : formatRounded(row.per_customer);
  }
</script>

{#each new Set(rows.map(namePeriod)) as title (title)}
  {const period = $derived(rows.filter((each) => namePeriod(each) === title))}
  <Card {title} about={describeArms(period)}>
    <Table rows={period.filter((each) => each.arm === "treated")} empty="Nothing was counted.">
      {#snippet row(treated)}
        {const held = $derived(
          period.find((each) => each.arm === "held_out" && nameMetric(each) === nameMetric(treated)),
        )}
        <Cell label="Per customer" value={nameMetric(treated)} wide />
        <Cell label="Held out" value={formatMean(held)} numeric />
        <Cell label="Treated" value={formatMean(treated)} numeric />
        <Cell label="Lift" value={treated.lift && formatShare(treated.lift)} numeric />
        <Cell
          label="95% interval"
          value={treated.lift_low &&
            treated.lift_high &&
            `${formatShare(treated.lift_low)} to ${formatShare(treated.lift_high)}`}
          numeric
        />
        <Cell label="Verdict"><Badge code={treated.verdict} tone={tones[treated.verdict ?? ""] ?? "neutral"} /></Cell>
      {/snippet}
    </Table>
  </Card>
{/each}
