<script lang="ts">
  import { onDestroy } from "svelte";
  import { linkTo } from "$lib/address";
  import { allowMissing, type Schemas } from "$lib/api";
  import { findToday, formatMoney, formatTime } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t, translateSentence } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import { listRecords, runReport } from "../reports/report";

  const feature = "sales-reports";
  const control = new AbortController();
  onDestroy(() => control.abort());

  async function readSales() {
    const day = findToday();
    // The places' date may be the one before or after the browser's, and they must not seem to sell nothing then.
    const question = { measure: "trade", by: "day", from: findToday(-1), to: findToday(1) };
    const response = await runReport(question, control.signal).catch(allowMissing);
    if (!response) return null; // the topology counts no trade
    const report: Schemas["ReportBody"] = await response.json();
    const warnings = report.warnings ?? [];
    return {
      day,
      time: formatTime(new Date().toISOString()),
      totals: listRecords(report).toSorted((a, b) => (b.day ?? "").localeCompare(a.day ?? "")),
      isOff: warnings.some((warning) => warning.includes(feature)),
      warnings: warnings.filter((warning) => !warning.includes(feature)),
    };
  }

  // Each report reads the sales of several days.
  const sales = new Poll(readSales, { everyMs: 120_000 });
  const about = $derived(
    sales.value ? t("As of {time}. Each location uses its local calendar day.", { time: sales.value.time }) : "",
  );
</script>

{#if sales.value !== null}
  <Card title={t("Today’s sales")} {about}>
    {#snippet actions()}
      <a href={linkTo("reports", "trade", { from: sales.value?.day, to: sales.value?.day })}>{t("Show the report")}</a>
    {/snippet}
    <Loaded from={sales}>
      {#if sales.value?.totals.length}
        <dl class="padded">
          {#each sales.value.totals as { day = "", currency, net_sales = "0", units_sold, units_returned } (day + currency)}
            <Fact
              label={day === sales.value.day ? t("Net sales today") : t("Net sales on {day}", { day })}
              figure={formatMoney(net_sales, currency)}
            >
              <small>
                {t("{sold, plural, one {# unit} other {# units}} sold, {returned, number} returned", {
                  sold: Number(units_sold),
                  returned: Number(units_returned),
                })}
              </small>
            </Fact>
          {/each}
        </dl>
      {/if}
      {#if sales.value && !sales.value.isOff && !sales.value.totals.some(({ day }) => day === sales.value?.day)}
        <p class="padded muted">
          {t("No sales yet today, {day}. An order counts as a sale when it is shipped or collected.", {
            day: sales.value.day,
          })}
        </p>
      {/if}
      {#if sales.value?.isOff}
        <p class="padded muted">
          {t("Sales reporting is disabled, so new sales are missing here. To enable it, run:")}
          <code>anabranch policy enable {feature}</code>
        </p>
      {/if}
      {#each sales.value?.warnings ?? [] as warning (warning)}<p class="padded muted">
          {translateSentence(warning)}
        </p>{/each}
    </Loaded>
  </Card>
{/if}

<style>
  /* Unlike in Facts, a figure gets the width that it needs, since a chain's sales have many digits. */
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--gap) 64px;
    overflow-wrap: anywhere;
  }
  dl + p,
  p + p {
    padding-top: 0;
  }
</style>
