<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import { chosen } from "./chosen.svelte";

  const limit = 12;
  let typed = $state("");

  async function findStores(prefix: string): Promise<string[]> {
    const own = session.caller?.locations;
    if (own) return own.filter((store) => store.toLowerCase().startsWith(prefix.toLowerCase())).slice(0, limit);
    const { items } = await get("/v1/locations", { prefix, limit, consistency: "stale" });
    return items.map((place) => place.location);
  }

  const stores = new Poll(() => findStores(typed.trim()), { everyMs: 0 });
</script>

<Card title={t("Choose your store")} about={t("This device remembers your choice.")}>
  <label class="padded">
    {t("Name starts with")}
    <input type="search" bind:value={typed} />
  </label>
  <Loaded from={stores}>
    {#snippet children(found)}
      {#if found.length}
        <div class="fields padded">
          {#each found as store (store)}<button onclick={() => chosen.choose(store)}>{store}</button>{/each}
        </div>
      {:else}<Empty text={t("No location matches.")} />{/if}
    {/snippet}
  </Loaded>
</Card>

<style>
  label {
    max-width: 400px;
  }
  div {
    padding-top: 0;
  }
  button {
    overflow-wrap: anywhere;
    white-space: normal;
  }
</style>
