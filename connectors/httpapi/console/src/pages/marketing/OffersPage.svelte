<!-- @component The results of all action rules, or with `id` of one rule. -->
<script lang="ts">
  import { linkTo } from "$lib/address";
  import { route } from "$lib/route.svelte";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import Table from "$ui/Table.svelte";
  import { listRecords } from "../reports/report";
  import OfferCells from "./OfferCells.svelte";
  import OfferGroups from "./OfferGroups.svelte";
  import { mayReadGroups, pollReport } from "./offers.svelte";

  let { id }: { id?: string } = $props();
  let groups = $state<{ refresh: () => void }>();
  const answer = pollReport(() => ({ measure: "offers", rule: id }));
  const period = $derived({ from: route.query.from, to: route.query.to });

  function refreshReports() {
    void answer.refresh();
    groups?.refresh();
  }
</script>

<Page
  title={id ?? t("Offer results")}
  about={t("How often customers respond to offers, and how well that was predicted.")}
>
  {#snippet actions()}<button onclick={refreshReports}>{t("Refresh")}</button>{/snippet}
  <div class="fields"><PeriodFilter /></div>
  <Loaded from={answer}>
    {#snippet children(report)}
      {#each report.warnings ?? [] as title (title)}<Notice tone="warn" title={translateSentence(title)} />{/each}
      <Card>
        <Table rows={listRecords(report)} empty={t("No offers to show. An offer appears here once it has expired.")}>
          {#snippet row(result)}
            {#if !id}<Cell label={t("Rule")} wide>
                <a href={linkTo("offers", result.rule, period)}>{result.rule}</a>
              </Cell>{/if}
            <Cell label={nameCode("action")} value={nameCode(result.action ?? "")} />
            <OfferCells row={result} />
          {/snippet}
        </Table>
      </Card>
      {#if id && report.rows?.length && mayReadGroups()}<OfferGroups rule={id} bind:this={groups} />{/if}
      <small>{report.limits?.map(translateSentence).join(" ")}</small>
    {/snippet}
  </Loaded>
</Page>
