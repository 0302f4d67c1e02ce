<script lang="ts">
  import { get } from "$lib/api";
  import { searchStaff } from "$lib/lookups";
  import { nameStaff } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Filter from "$ui/Filter.svelte";
  import NamedFilter from "$ui/NamedFilter.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import AlertList from "./AlertList.svelte";

  const alerts = new Poll(
    (consistency) =>
      get("/v1/alerts", {
        ...route.paging,
        ...route.period,
        consistency,
        state: route.query.state ? route.filter("state") : ["open"],
        about: route.filter("about"),
        location: route.filter("location"),
        staff: route.filter("staff"),
        sku: route.filter("sku"),
        customer: route.filter("customer"),
      }),
    { personal: true },
  );
</script>

<Page title={t("Alerts")} about={t("Acknowledge an alert to show your colleagues that you are handling it.")}>
  <Tabs name="state" codes={["open", "acknowledged", "answered", "withdrawn", "expired"]} />
  <div class="fields">
    <PlaceFilter /><NamedFilter name="staff" label={t("Employee")} search={searchStaff} nameId={nameStaff} /><Filter
      name="sku"
      label={t("Item")}
    /><Filter
      name="about"
      label={t("About")}
      codes={["stock", "store", "master_data", ...(session.hasRole("customers") ? ["customer"] : [])]}
    />
    <PeriodFilter />
    {#if route.query.customer}<a class="button" href={route.linkWith({ customer: "" })}>
        {t("Show all customers")}
      </a>{/if}
  </div>
  <Card><AlertList from={alerts} /></Card>
</Page>
