<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Loaded from "$ui/Loaded.svelte";
  import ShelfTable from "./ShelfTable.svelte";

  let { place }: { place: string } = $props();
  const shelf = new Poll((consistency) =>
    get("/v1/shelves/{location}", { location: place, after: route.query.after, consistency }).catch(allowMissing),
  );
</script>

<Loaded from={shelf}>
  <ShelfTable page={shelf.value?.page} empty={t("No tags have been read here. Set up a reader, or start a count.")} />
</Loaded>
