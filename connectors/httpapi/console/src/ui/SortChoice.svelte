<!-- @component Sorts a narrow table, which has no header. -->
<script lang="ts">
  import ArrowDownIcon from "@lucide/svelte/icons/arrow-down";
  import ArrowUpIcon from "@lucide/svelte/icons/arrow-up";
  import { t } from "$lib/translate";
  import type { Sort } from "./cells";

  let { labels, sort = $bindable() }: { labels: string[]; sort?: Sort } = $props();

  function chooseColumn(label: string) {
    sort = label ? { label, descending: false } : undefined;
  }

  function reverseSort() {
    sort &&= { ...sort, descending: !sort.descending };
  }
</script>

<div>
  <select class="quiet" aria-label={t("Sort")} bind:value={() => sort?.label ?? "", chooseColumn}>
    <option value="">{t("Default order")}</option>
    {#each new Set(labels) as label (label)}<option value={label}>{t("By: {column}", { column: label })}</option>{/each}
  </select>
  {#if sort}
    <button type="button" class="quiet" onclick={reverseSort}>
      {#if sort.descending}<ArrowDownIcon size={14} />{t("Descending")}
      {:else}<ArrowUpIcon size={14} />{t("Ascending")}{/if}
    </button>
  {/if}
</div>

<style>
  div {
    display: none;
    justify-content: space-between;
    padding: 0 6px;
    border-bottom: 1px solid var(--line);
    background: var(--page);
  }
  select {
    min-width: 0;
    padding-left: 6px;
    field-sizing: content;
  }
  @container (width < 540px) {
    div {
      display: flex;
    }
  }
</style>
