<script lang="ts">
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Filter from "$ui/Filter.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import CountList from "./CountList.svelte";
  import ProductList from "./ProductList.svelte";
  import StockList from "./StockList.svelte";

  const views = [
    "items",
    ...(session.allows("/v1/products") ? ["products"] : []),
    ...(session.allows("/v1/counts") ? ["counts"] : []),
  ];
  const view = $derived(route.query.view);
</script>

<Page
  title={t("Stock")}
  about={t("Stock on hand, reserved and available to promise. Safety stock and missing units are not available.")}
>
  <Tabs name="view" codes={views} />
  <div class="fields">
    <Filter name="prefix" label={view === "counts" ? t("Count") : t("Item")} />
    {#if view === "products"}<Filter name="words" label={t("Name")} /><Filter name="style" label={t("Style")} /><Filter
        name="brand"
        label={t("Brand")}
      />{:else}<PlaceFilter />{/if}
    {#if view === "counts"}<PeriodFilter />{/if}
  </div>
  <Card>
    {#if view === "counts"}<CountList places={route.filter("location")} />{:else if view === "products"}<ProductList
        words={route.filter("words")}
        style={route.filter("style")}
        brand={route.filter("brand")}
        prefix={route.query.prefix}
      />{:else}<StockList places={route.filter("location")} />{/if}
  </Card>
</Page>
