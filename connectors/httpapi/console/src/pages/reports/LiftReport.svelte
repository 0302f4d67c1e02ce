<script lang="ts">
  import { linkTo } from "$lib/address";
  import type { Schemas } from "$lib/api";
  import { formatAmount, formatNumber, formatRounded, formatShare } from "$lib/format";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { type Tone, nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";
  import { listRecords } from "./report";

  type Row = Partial<Record<string, string>>;

  let { report }: { report: Schemas["ReportBody"] } = $props();
  const tones: Record<string, Tone> = { higher: "good", lower: "bad", too_little_data: "warn" };
  const rows = $derived(listRecords(report));
  const namePeriod = ({ hold_out: name = "", version = "" }: Row) =>
    t("{name}, from version {version}", { name, version });

  function nameMetric({ metric = "", currency }: Row): string {
    if (metric === "buyers") return t("Share who bought");
    return currency ? t("{metric} in {currency}", { metric: nameCode(metric), currency }) : nameCode(metric);
  }

  function describeArms(period: Row[]): string {
    const arms = period.filter((row) => row.metric === "buyers");
    return arms.map((row) => `${nameCode(row.arm ?? "")}: ${formatNumber(row.customers ?? 0)}`).join(" · ");
  }

  function formatMean(row?: Row): string {
    if (!row?.per_customer) return "";
    if (row.metric === "buyers") return formatShare(row.per_customer);
    const isSizeableAmount = row.metric === "revenue" && Number(row.per_customer) >= 1;
    return isSizeableAmount ? formatAmount(row.per_customer, row.currency) : formatRounded(row.per_customer);
  }
</script>

{#each new Set(rows.map(namePeriod)) as title (title)}
  {const period = $derived(rows.filter((each) => namePeriod(each) === title))}
  <Card {title} about={describeArms(period)}>
    <Table rows={period.filter((each) => each.arm === "treated")} empty={t("No data.")}>
      {#snippet row(treated)}
        {const held = $derived(
          period.find((each) => each.arm === "held_out" && nameMetric(each) === nameMetric(treated)),
        )}
        <Cell label={t("Per customer")} value={nameMetric(treated)} wide />
        <Cell label={t("Held out")} value={formatMean(held)} numeric />
        <Cell label={t("Treated")} value={formatMean(treated)} numeric />
        <Cell label={t("Lift")} value={treated.lift && formatShare(treated.lift)} numeric />
        <Cell
          label={t("95% interval")}
          value={treated.lift_low &&
            treated.lift_high &&
            t("{low} to {high}", { low: formatShare(treated.lift_low), high: formatShare(treated.lift_high) })}
          numeric
        />
        <Cell label={t("Verdict")}>
          <Badge code={treated.verdict} tone={tones[treated.verdict ?? ""] ?? "neutral"} />
        </Cell>
      {/snippet}
    </Table>
  </Card>
{:else}
  {#if session.allows("/v1/condition-terms")}<div>
      <a class="button" href={linkTo("rules")}>{t("Set up a hold-out")}</a>
    </div>{/if}
{/each}
