<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import Ref from "$ui/Ref.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Time from "$ui/Time.svelte";
  import { Edit } from "../marketing/edit.svelte";
  import EditCell from "../marketing/EditCell.svelte";
  import CampaignDialog from "./CampaignDialog.svelte";
  import { campaigns, createBlank, type Campaign } from "./campaigns";

  const list = new Poll((consistency) => get("/v1/campaigns", { ...route.paging, ...route.period, consistency }));
  const mayEdit = session.allowsEvent("campaign");
  let edit = $state.raw<Edit<Campaign>>();

  function onclose() {
    edit = undefined;
    void list.refresh();
  }
</script>

<Page title={t("Campaigns")} about={t("Campaigns that grant coupons, or have yet to end.")}>
  {#snippet actions()}
    <a class="button" href={linkTo("reports", "campaigns")}>{t("See revenue")}</a>
    {#if mayEdit}<button class="primary" onclick={() => (edit = new Edit(campaigns, createBlank()))}>
        {t("New campaign")}
      </button>{/if}
  {/snippet}
  {#if edit}<CampaignDialog {edit} answer={list.value} {onclose} />{/if}
  <SwitchedOff answer={list.value} />
  <div class="fields">
    <Filter name="prefix" label={t("Campaign")} /><PeriodFilter label={t("Last changed from")} />
  </div>
  <Card>
    <List
      from={list}
      key={(item) => item.campaign}
      empty={t("No campaign matches. Clear a filter, or create a campaign.")}
    >
      {#snippet row(item)}<Cell label={t("Campaign")} wide>
          <Ref kind="campaign" id={item.campaign} />
          <p class="muted">{item.name}</p>
        </Cell><Cell label={t("Brands")} value={item.brands.join(", ")} /><Cell label={t("Begins")}>
          <Time at={item.from} />
        </Cell><Cell label={t("Ends")}><Time at={item.until} /></Cell><Cell
          label={t("Number of coupons")}
          numeric
          value={item.coupons ? item.budget : ""}
        /><Cell label={t("Per person")} numeric value={item.coupons ? item.per_person : ""} />
        {#if mayEdit}<EditCell name={item.campaign} onclick={() => (edit = new Edit(campaigns, item))} />{/if}
      {/snippet}
    </List>
  </Card>
</Page>
