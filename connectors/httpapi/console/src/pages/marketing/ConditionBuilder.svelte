<!-- @component A condition as a list of comparisons, of which all or any must hold. -->
<script lang="ts">
  import PlusIcon from "@lucide/svelte/icons/plus";
  import { tick } from "svelte";
  import { t } from "$lib/translate";
  import ComparisonRow from "./ComparisonRow.svelte";
  import { type Comparison, type Comparisons, createComparison, type Variable } from "./comparisons";

  interface Props {
    comparisons: Comparisons;
    variables: Variable[];
    onchange: (comparisons: Comparisons) => void;
  }
  let { comparisons, variables, onchange }: Props = $props();
  const { joiner, rows } = $derived(comparisons);
  let builder: HTMLElement;
  let addButton: HTMLElement;

  const changeRows = (changed: Comparison[]) => onchange({ joiner, rows: changed });

  async function addRow() {
    changeRows([...rows, createComparison()]);
    await tick();
    builder.querySelector<HTMLElement>("[role=group]:last-of-type select")?.focus();
  }

  function removeRow(index: number) {
    changeRows(rows.toSpliced(index, 1));
    addButton.focus();
  }
</script>

<div class="builder" bind:this={builder}>
  {#if rows.length > 1}
    <select aria-label={t("All or any")} bind:value={() => joiner, (chosen) => onchange({ joiner: chosen, rows })}>
      <option value="&&">{t("All of these must apply")}</option>
      <option value="||">{t("Any of these must apply")}</option>
    </select>
  {/if}
  {#each rows as row, index (index)}
    <ComparisonRow
      {row}
      number={index + 1}
      {variables}
      onchange={(changed) => changeRows(rows.with(index, changed))}
      onremove={() => removeRow(index)}
    />
  {:else}
    <small>{t("There is no comparison, so the condition always applies.")}</small>
  {/each}
  <button type="button" onclick={addRow} bind:this={addButton}><PlusIcon size={14} />{t("Add a comparison")}</button>
</div>

<style>
  .builder {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
  }
  select,
  button {
    justify-self: start;
  }
</style>
