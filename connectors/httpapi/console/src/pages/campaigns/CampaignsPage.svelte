<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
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

  const campaigns = new Poll((consistency) => get("/v1/campaigns", { ...route.paging, ...route.period, consistency }));
</script>

<Page title={t("Campaigns")} about={t("Campaigns that grant coupons, or have yet to end.")}>
  <SwitchedOff answer={campaigns.value} />
  <div class="fields">
    <Filter name="prefix" label={t("Campaign")} /><PeriodFilter label={t("Last changed from")} />
  </div>
  <Card>
    <List
      from={campaigns}
      key={(item) => item.campaign}
      empty={t("No campaign matches. Clear a filter, or start one with a campaign record.")}
    >
      {#snippet row(item)}<Cell label={t("Campaign")} wide>
          <Ref kind="campaign" id={item.campaign} />
          <p class="muted">{item.name}</p>
        </Cell><Cell label={t("Brands")} value={item.brands.join(", ")} /><Cell label={t("Begins")}>
          <Time at={item.from} />
        </Cell><Cell label={t("Ends")}><Time at={item.until} /></Cell><Cell
          label={t("Coupon budget")}
          numeric
          value={item.budget || ""}
        /><Cell label={t("Per person")} numeric value={item.per_person || ""} />{/snippet}
    </List>
  </Card>
</Page>
