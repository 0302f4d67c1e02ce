<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatNumber } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Pager from "$ui/Pager.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Table from "$ui/Table.svelte";
  import Revenue from "./Revenue.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) =>
    get("/v1/campaigns/{campaign}", { campaign: id, after: route.query.after, consistency }).catch(allowMissing),
  );
  const outcomes = [
    ["granted", t("Granted")],
    ["redeemed", t("Redeemed")],
    ["returned", t("Returned")],
    ["refused", t("Claims rejected")],
    ["declined", t("Declined at POS")],
    ["flagged", t("Over the per-customer limit")],
  ] as const;
</script>

<Page title={t("Campaign {id}", { id })}>
  <SwitchedOff answer={answer.value} />
  <Revenue campaign={id} />
  <Loaded from={answer}>
    {#snippet children(campaign)}
      {#if campaign}
        <Card>
          <Facts>
            <Fact
              label={t("Coupons left")}
              figure={campaign.budget ? campaign.left : "–"}
            />{#each outcomes as [field, label] (field)}<Fact {label} figure={campaign.total[field] ?? 0} />{/each}
          </Facts>
        </Card>
        {#if campaign.brands.length}<Card title={t("Granted by brand")}>
            <BarChart
              bars={campaign.brands.map(({ brand, counts }) => ({
                name: brand || t("Any brand"),
                size: counts.granted,
                text: formatNumber(counts.granted),
              }))}
            />
          </Card>{/if}
        <Card title={t("By store or district")}>
          <Table rows={campaign.places} empty={t("Nobody has claimed a coupon yet.")}>
            {#snippet row(item)}<Cell label={t("Where")} wide value={item.place} /><Cell
                label={t("Brand")}
                value={item.brand}
              />{#each outcomes as [field, label] (field)}<Cell
                  {label}
                  value={item.counts[field] ?? 0}
                />{/each}{/snippet}
          </Table><Pager next={campaign.next} />
        </Card>
      {:else}<p class="muted">{t("No campaign with this id grants coupons.")}</p>{/if}
    {/snippet}
  </Loaded>
</Page>
