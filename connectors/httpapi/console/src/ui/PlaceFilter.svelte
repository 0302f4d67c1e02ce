<script lang="ts">
  import { searchLocations } from "$lib/lookups";
  import { nameLocation } from "$lib/names";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import NamedFilter from "./NamedFilter.svelte";

  let { name = "location" }: { name?: string } = $props();
  const search = async (text: string) => session.caller?.locations ?? searchLocations(text);
</script>

<NamedFilter {name} label={t("Location")} {search} nameId={nameLocation} />
