<!-- @component Suggests a few places that begin like what is typed. It asks for none until it is used. -->
<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Filter from "./Filter.svelte";

  let { name = "location" }: { name?: string } = $props();
  let prefix = $state<string>();

  async function suggestPlaces(): Promise<string[]> {
    if (session.caller?.locations) return session.caller.locations;
    if (prefix === undefined) return [];
    const { items } = await get("/v1/locations", { prefix, limit: 10, consistency: "stale" });
    return items.map((place) => place.location);
  }

  const places = new Poll(suggestPlaces, { everyMs: 0 });
</script>

<Filter {name} label={t("Location")} suggestions={places.value ?? []} ontype={(text) => (prefix = text)} />
