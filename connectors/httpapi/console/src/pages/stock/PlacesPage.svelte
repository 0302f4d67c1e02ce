<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";

  const places = new Poll((consistency) =>
    get("/v1/locations", { ...route.paging, city: route.filter("city"), consistency }),
  );
</script>

<Page title="Places" about="Stores, warehouses and online shops, each with its stock, shelves and counts.">
  <div class="fields"><Filter name="prefix" label="Name" /><Filter name="city" label="City" /></div>
  <Card>
    <List
      from={places}
      key={(place) => place.location}
      empty="No place matches. Clear a filter, or describe your places with location records."
    >
      {#snippet row(place)}
        <Cell label="Place" wide><Ref kind="place" id={place.location} /></Cell><Cell
          label="Kind"
          value={nameCode(place.kind)}
        /><Cell label="City" value={place.city} /><Cell label="Channel" value={nameCode(place.channel)} /><Cell
          label="Owner"
          value={place.owner}
        /><Cell label="Parcels a day" numeric value={place.daily_capacity || "No limit"} />{/snippet}
    </List>
  </Card>
</Page>
