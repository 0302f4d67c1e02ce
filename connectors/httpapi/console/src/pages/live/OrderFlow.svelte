<script lang="ts">
  import { untrack } from "svelte";
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { formatCount } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import PlacePlan from "./PlacePlan.svelte";
  import { Feed, type FeedEntry, type Flow, keptOrders, mergeLatest } from "./feed.svelte";
  import type { Site } from "./layout";

  let { feed }: { feed: Feed } = $props();
  const maxPlaces = 24;
  const described = new Poll((consistency) => get("/v1/locations", { limit: 1000, consistency }), { everyMs: 30_000 });
  const earlier = new Poll(
    async (consistency) =>
      session.allows("/v1/orders") ? (await get("/v1/orders", { limit: keptOrders, consistency })).items : [],
    { everyMs: 30_000 },
  );
  const flows = $derived(mergeLatest<Flow>([...feed.entries, ...(earlier.value ?? [])], (flow) => flow.order));

  // The places are chosen by the list and not by the feed, so that they hold still.
  const places = $derived.by(() => {
    const mentions = (earlier.value ?? []).flatMap((order) => [order.location, ...order.served_by]).filter(Boolean);
    const known = described.value?.items ?? [];
    const unknown = [...new Set(mentions)].filter((name) => !known.some((place) => place.location === name));
    const count = (place: Site) => mentions.filter((name) => name === place.location).length;
    return [...known, ...unknown.map((location) => ({ location, kind: "", city: "", lat: 0, lon: 0 }))].sort(
      (a, b) => count(b) - count(a),
    );
  });
  const shown = $derived(places.slice(0, maxPlaces).sort((a, b) => a.location.localeCompare(b.location)));

  // Only a few of each batch set out, so that every dot lives long enough to arrive.
  let moving = $state.raw<FeedEntry[]>([]);
  $effect(() => {
    moving = mergeLatest([...feed.entries.slice(0, 4), ...untrack(() => moving)], (entry) => entry.id).slice(0, 20);
  });
</script>

<Card
  title="Order flow"
  about={flows.length
    ? `The last ${formatCount(flows.length, "order")}, from where they were placed to the place that serves them.`
    : ""}
>
  {#snippet actions()}<a href={linkTo("places")}>
      {places.length > maxPlaces ? `The ${maxPlaces} busiest of all places` : "All places"}
    </a>{/snippet}
  <Loaded from={earlier.error ? (earlier as Poll<unknown>) : described}>
    {#if shown.length}<PlacePlan places={shown} {flows} {moving} />{:else}<Empty
        text="No places yet. Describe your stores and warehouses with location records."
      />{/if}
  </Loaded>
</Card>
