<script lang="ts">
  import { route } from "$lib/route.svelte";
  import Card from "$ui/Card.svelte";
  import Filter from "$ui/Filter.svelte";
  import Page from "$ui/Page.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import CountList from "./CountList.svelte";
  import StockList from "./StockList.svelte";
</script>

<Page title="Stock" about="What the book says, what is promised to orders, and what is still free.">
  <Tabs name="view" codes={["items", "counts"]} />
  <div class="fields">
    <Filter name="prefix" label={route.query.view === "counts" ? "Count" : "Item"} /><PlaceFilter />
  </div>
  <Card>
    {#if route.query.view === "counts"}<CountList places={route.filter("location")} />{:else}<StockList
        places={route.filter("location")}
      />{/if}
  </Card>
</Page>
