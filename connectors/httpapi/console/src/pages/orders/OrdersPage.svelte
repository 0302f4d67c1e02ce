<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { salesChannels } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Filter from "$ui/Filter.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import OrderList from "./OrderList.svelte";

  const orders = new Poll(
    (consistency) =>
      get("/v1/orders", {
        ...route.paging,
        consistency,
        state: route.filter("state"),
        at_risk: route.filter("at_risk"),
        location: route.filter("location"),
        sku: route.filter("sku"),
        channel: route.filter("channel"),
        customer: route.filter("customer"),
      }),
    { personal: () => Boolean(route.query.customer) },
  );
</script>

<Page title="Orders" about="Every order, the newest first. Open one to see why it is served from where it is.">
  {#snippet actions()}{#if session.allows("/v1/sales")}<a class="button" href={linkTo("receipts")}>
        Till receipts
      </a>{/if}
    {#if session.allows("/v1/quotes", "post")}<a class="button primary" href={linkTo("quote")}>
        Try a quote
      </a>{/if}{/snippet}
  <Tabs
    name="state"
    codes={["", "failed", "backordered", "deciding", "reserved", "shipped", "returned", "cancelled", "expired"]}
  />
  <div class="fields">
    <Filter name="prefix" label="Order number" /><PlaceFilter /><Filter name="sku" label="Item" /><Filter
      name="channel"
      label="Channel"
      codes={salesChannels}
    />
    <a class="button" href={route.linkWith({ at_risk: route.query.at_risk ? "" : "true", after: "" })}>
      {route.query.at_risk ? "Show all orders" : "Only at risk"}
    </a>
    {#if route.query.customer}<a class="button" href={route.linkWith({ customer: "" })}>Show all customers</a>{/if}
  </div>
  <Card><OrderList from={orders} /></Card>
</Page>
