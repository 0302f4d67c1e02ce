<script lang="ts">
  import { findPlace } from "$lib/lookups";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import RelatedLinks from "$ui/RelatedLinks.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import CountList from "./CountList.svelte";
  import Scores from "./Scores.svelte";
  import Sensors from "./Sensors.svelte";
  import Shelves from "./Shelves.svelte";
  import StockList from "./StockList.svelte";

  let { id }: { id: string } = $props();
  const place = new Poll(async () => (await findPlace(id)) ?? null, { everyMs: 0 });
  const views = [
    ...(session.allows("/v1/stock") ? ["stock"] : []),
    ...(session.allows("/v1/shelves/{location}") ? ["shelves"] : []),
    ...(session.allows("/v1/counts") ? ["counts"] : []),
    ...(session.allows("/v1/sensors/{location}") ? ["sensors"] : []),
    ...(session.allows("/v1/scores/{location}") ? ["scores"] : []),
  ];
  const view = $derived(route.query.view ?? views[0]);
</script>

<Page title={nameLocation(id)}>
  {#snippet actions()}{#if session.hasPlace(id)}<RelatedLinks query={{ location: id }} />{/if}{/snippet}
  <Card>
    <Loaded from={place}>
      {#snippet children(found)}{#if found}<Facts>
            <Fact label={t("Type")}>{nameCode(found.kind)}</Fact><Fact label={t("City")}>{found.city || "–"}</Fact><Fact
              label={t("Opening hours")}
            >
              {found.opens ? `${found.opens}–${found.closes} ${found.timezone}` : t("Always open")}
            </Fact><Fact label={t("Accepts returns")}>{found.takes_returns ? t("Yes") : t("No")}</Fact>
            {#if found.name}<Fact label={t("ID")}>{id}</Fact>{/if}
          </Facts>{:else}<Empty
            text={t("This location is missing from master data. Check the spelling, or send a location record.")}
          />{/if}{/snippet}
    </Loaded>
  </Card>
  {#if view && session.hasPlace(id)}<Tabs name="view" codes={views} />{#if view === "sensors"}<Sensors
        place={id}
      />{:else}<Card>
        {#if view === "shelves"}<Shelves place={id} />{:else if view === "counts"}<CountList
            places={[id]}
          />{:else if view === "scores"}<Scores place={id} />{:else}<StockList places={[id]} />{/if}
      </Card>{/if}{/if}
</Page>
