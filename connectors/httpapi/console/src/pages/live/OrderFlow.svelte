<script lang="ts">
  import { untrack } from "svelte";
  import { linkTo } from "$lib/address";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import PlacePlan from "./PlacePlan.svelte";
  import { createFlowReader, maxPlaces } from "./busiest";
  import { Feed, type FeedEntry, type Flow, mergeLatest } from "./feed.svelte";

  let { feed }: { feed: Feed } = $props();
  // The places are chosen by the list and not by the feed, so that they hold still.
  const earlier = new Poll(createFlowReader(), { everyMs: 30_000 });
  const flows = $derived(mergeLatest<Flow>([...feed.entries, ...(earlier.value?.orders ?? [])], (flow) => flow.order));

  // Only a few of each batch set out, so that every dot lives long enough to arrive.
  let moving = $state.raw<FeedEntry[]>([]);
  $effect(() => {
    moving = mergeLatest([...feed.entries.slice(0, 4), ...untrack(() => moving)], (entry) => entry.id).slice(0, 20);
  });
</script>

<Card
  title={t("Order flow")}
  about={flows.length
    ? t("The last {count, plural, one {order} other {# orders}}, from ordering location to fulfilment location.", {
        count: flows.length,
      })
    : ""}
>
  {#snippet actions()}<a href={linkTo("places")}>
      {earlier.value?.hasMore ? t("Busiest {count} of all locations", { count: maxPlaces }) : t("All locations")}
    </a>{/snippet}
  <Loaded from={earlier}>
    {#if earlier.value?.places.length}<PlacePlan places={earlier.value.places} {flows} {moving} />{:else}<Empty
        text={t("No locations yet. Send a location record for each store and warehouse.")}
      />{/if}
  </Loaded>
</Card>
