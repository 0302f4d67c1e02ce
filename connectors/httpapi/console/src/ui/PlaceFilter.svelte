<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import Filter from "./Filter.svelte";

  let { name = "location" }: { name?: string } = $props();
  const places = new Poll(() => get("/v1/locations", { limit: 1000, consistency: "stale" }), { everyMs: 60_000 });
</script>

<Filter
  {name}
  label="Place"
  suggestions={places.value?.items.map((place) => place.location).filter(session.hasPlace) ?? []}
/>
