<script lang="ts">
  import { SvelteSet } from "svelte/reactivity";
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { salesChannels } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Filter from "$ui/Filter.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import OrderList from "./OrderList.svelte";
  import OrderSelection from "./OrderSelection.svelte";
  import RiskQueue from "./RiskQueue.svelte";
  import { type PageOfOrders, readQueue, riskCodes } from "./risks";

  // The queue is a tab beside the states, though it is none.
  const queueTab = "at_risk";
  const isQueue = $derived(route.query.state === queueTab);
  const orders = new Poll<PageOfOrders>(
    (consistency) => {
      const filters = {
        ...route.paging,
        ...route.period,
        consistency,
        location: route.filter("location"),
        sku: route.filter("sku"),
        channel: route.filter("channel"),
        customer: route.filter("customer"),
      };
      return isQueue
        ? readQueue({ ...filters, risk: route.filter("risk") })
        : get("/v1/orders", { ...filters, state: route.filter("state") });
    },
    { personal: () => Boolean(route.query.customer) },
  );
  // Order numbers. The selection is kept here, so that it outlasts pages, tabs and filters.
  const selected = new SvelteSet<string>();
</script>

<Page
  title={t("Orders")}
  about={isQueue
    ? t("Orders that need attention, most urgent first. Open or select orders to move, hold or cancel them.")
    : t("All orders, newest first. Open an order to see why its fulfilment location was chosen.")}
>
  {#snippet actions()}{#if session.allows("/v1/sales")}<a class="button" href={linkTo("receipts")}>
        {t("POS receipts")}
      </a>{/if}
    {#if session.allows("/v1/quotes", "post")}<a class="button primary" href={linkTo("quote")}>
        {t("Try a quote")}
      </a>{/if}{/snippet}
  <Tabs
    name="state"
    codes={[
      "",
      queueTab,
      "failed",
      "backordered",
      "deciding",
      "reserved",
      "shipped",
      "returned",
      "cancelled",
      "expired",
    ]}
  />
  <div class="fields">
    <Filter name="prefix" label={t("Order number")} /><PlaceFilter /><Filter name="sku" label={t("Item")} /><Filter
      name="channel"
      label={t("Channel")}
      codes={salesChannels}
    />
    {#if isQueue}<Filter name="risk" label={t("Risk reason")} codes={riskCodes} />{/if}
    <PeriodFilter />
    {#if route.query.customer}<a class="button" href={route.linkWith({ customer: "" })}>
        {t("Show all customers")}
      </a>{/if}
  </div>
  {#if orders.value?.isUnsorted}
    <Notice tone="warn" title={t("The newest orders come first until the cluster’s upgrade is finished.")} />
  {/if}
  <Card>
    <OrderSelection {selected} shown={orders.value?.items ?? []} ondone={orders.refresh} />
    {#if isQueue}<RiskQueue from={orders} {selected} />{:else}<OrderList from={orders} {selected} />{/if}
  </Card>
</Page>
