<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";

  const places = new Poll((consistency) =>
    get("/v1/locations", { ...route.paging, words: route.filter("words"), city: route.filter("city"), consistency }),
  );
  const hasNames = $derived(places.value?.items.some((place) => place.name));
</script>

<Page title={t("Locations")} about={t("Stores, warehouses and online shops, each with its stock, shelves and counts.")}>
  <div class="fields">
    <Filter name="words" label={t("Name")} /><Filter name="prefix" label={t("ID")} /><Filter
      name="city"
      label={t("City")}
    />
  </div>
  <Card>
    <List
      from={places}
      key={(place) => place.location}
      empty={t("No location matches. Clear a filter, or send a location record for each location.")}
    >
      {#snippet row(place)}
        <Cell label={t("Location")} wide><Ref kind="place" id={place.location} /></Cell>{#if hasNames}<Cell
            label={t("ID")}
            value={place.location}
          />{/if}<Cell label={t("Type")} value={nameCode(place.kind)} /><Cell
          label={t("City")}
          value={place.city}
        /><Cell label={t("Channel")} value={nameCode(place.channel)} /><Cell
          label={t("Owner")}
          value={place.owner}
        /><Cell label={t("Parcels a day")} numeric value={place.daily_capacity || t("No limit")} />{/snippet}
    </List>
  </Card>
</Page>
