<script lang="ts">
  import { fetchLocationNames, searchLocations } from "$lib/lookups";
  import { nameChoice, nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import { chosen } from "./chosen.svelte";

  const limit = 12;
  let typed = $state("");

  async function findOwnStores(text: string): Promise<string[]> {
    const matches = (store: string) => `${store} ${nameLocation(store)}`.toLowerCase().includes(text.toLowerCase());
    return session.caller?.locations?.filter(matches).slice(0, limit) ?? searchLocations(text, limit);
  }

  const stores = new Poll(() => findOwnStores(typed.trim()), { everyMs: 0 });
  $effect(() => fetchLocationNames(stores.value ?? []));
</script>

<Card title={t("Choose your store")} about={t("This device remembers your choice.")}>
  <label class="padded">
    {t("Store name or id")}
    <input type="search" bind:value={typed} />
  </label>
  <Loaded from={stores}>
    {#snippet children(found)}
      {#if found.length}
        <div class="fields padded">
          {#each found as store (store)}<button onclick={() => chosen.choose(store)}>
              {nameChoice(store, found, nameLocation)}
            </button>{/each}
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
