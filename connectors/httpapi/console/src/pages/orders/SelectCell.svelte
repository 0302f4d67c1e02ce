<script lang="ts">
  import type { SvelteSet } from "svelte/reactivity";
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import { isSelectable, listBulkActions } from "./bulk.svelte";
  import type { ListedOrder } from "./risks";

  let { order, selected }: { order: ListedOrder; selected: SvelteSet<string> } = $props();

  function select(isSelected: boolean) {
    if (isSelected) selected.add(order.order);
    else selected.delete(order.order);
  }
</script>

{#if listBulkActions().length}
  <Cell label={t("Select")} controls wide>
    {#if isSelectable(order) || selected.has(order.order)}
      <input
        type="checkbox"
        aria-label={t("Select {item}", { item: order.order })}
        bind:checked={() => selected.has(order.order), select}
      />
    {/if}
  </Cell>
{/if}

<style>
  input {
    display: block;
  }
</style>
