<!-- @component The buttons that select orders, and that act on the selected ones. -->
<script lang="ts">
  import type { SvelteSet } from "svelte/reactivity";
  import { t } from "$lib/translate";
  import BulkDialog from "./BulkDialog.svelte";
  import { type BulkAction, isSelectable, listBulkActions } from "./bulk.svelte";
  import { actionTexts } from "./interventions";
  import type { ListedOrder } from "./risks";

  interface Props {
    selected: SvelteSet<string>;
    shown: ListedOrder[];
    ondone: () => Promise<unknown>;
  }
  let { selected, shown, ondone }: Props = $props();
  const actions = listBulkActions();
  const selectable = $derived(shown.filter(isSelectable));
  let chosen = $state<BulkAction>();

  function selectPage() {
    for (const { order } of selectable) selected.add(order);
  }
</script>

{#if actions.length && (selectable.length || selected.size)}
  <div class="selection inline spread">
    <div class="inline">
      <button type="button" disabled={!selectable.length} onclick={selectPage}>{t("Select this page")}</button>
      {#if selected.size}<button type="button" onclick={() => selected.clear()}>{t("Clear the selection")}</button>{/if}
      <span class="muted" aria-live="polite">{t("{count, number} selected", { count: selected.size })}</span>
    </div>
    <div class="inline" role="group" aria-label={t("Actions for the selected orders")}>
      {#each actions as action (action)}
        <button type="button" disabled={!selected.size} onclick={() => (chosen = action)}>
          {action === "cancel" ? t("Cancel orders") : actionTexts[action].button}
        </button>
      {/each}
    </div>
  </div>
{/if}
{#if chosen}<BulkDialog action={chosen} {selected} {ondone} onclose={() => (chosen = undefined)} />{/if}

<style>
  .selection {
    padding: 10px var(--gap);
    border-bottom: 1px solid var(--line);
  }
</style>
