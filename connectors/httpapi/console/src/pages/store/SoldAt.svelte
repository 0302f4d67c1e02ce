<!-- @component Asks for the store that has printed a receipt, by its name or its id. -->
<script lang="ts">
  import { searchLocations } from "$lib/lookups";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Failure from "$ui/Failure.svelte";

  /** `store` is meant while the field is empty. */
  let { store, onchoose }: { store: string; onchoose: (location: string) => void } = $props();
  const list = $props.id();
  let typed = $state("");
  const text = $derived(typed.trim());
  const stores = new Poll(async () => (text ? searchLocations(text) : []), { everyMs: 0, lingers: true });

  // A location needs no master data, so an unknown text counts as an id.
  const named = $derived((stores.value ?? []).filter((id) => nameLocation(id).toLowerCase() === text.toLowerCase()));
  $effect(() => onchoose((named.length === 1 && named[0]) || text || store));

  let input = $state<HTMLInputElement>();
  const isAmbiguous = $derived(named.length > 1 && !stores.value?.some((id) => id === text));
  $effect(() =>
    input?.setCustomValidity(
      isAmbiguous ? t("Several are called “{name}”. Choose one from the list.", { name: text }) : "",
    ),
  );
</script>

<div>
  <label>
    {t("Sold at")}
    <input
      {list}
      autocomplete="off"
      maxlength="100"
      placeholder={nameLocation(store)}
      bind:value={typed}
      bind:this={input}
    />
  </label>
  <datalist id={list}>
    {#each stores.value ?? [] as id (id)}<option value={id}>{nameLocation(id)}</option>{/each}
  </datalist>
  {#if stores.error}<Failure error={stores.error} retry={stores.refresh} />{/if}
</div>
