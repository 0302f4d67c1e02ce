<script lang="ts">
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import type { Sort } from "$ui/cells";
  import {
    findNamed,
    formatComparison,
    formatShown,
    isFigure,
    nameColumn,
    placeColumns,
    type ShownColumn,
  } from "./report";

  interface Props {
    columns: ShownColumn[];
    rows: (unknown[] | null)[];
    sort?: Sort;
    presorted?: boolean;
  }
  let { columns, rows, sort = $bindable(), presorted }: Props = $props();
</script>

<Table {rows} {presorted} bind:sort empty={t("No data. Choose a longer period or another location.")}>
  {#snippet row(cells)}{#each columns as shown (shown.at)}
      {const { column, at } = $derived(shown)}
      {const id = $derived(String(cells?.[at] ?? ""))}
      <Cell label={nameColumn(column.name)} numeric={isFigure(column)}>
        {const text = $derived(formatShown(cells, shown))}
        {#if column.name === "sku"}<Ref kind="item" {id} text={id} />
        {:else if placeColumns.includes(column.name)}<Ref kind="place" {id} />
        {:else if id && text !== id && findNamed(column.name, id)}
          <span title={id} data-ids={id} data-names={text}>{text}</span>
        {:else}{text}{/if}
        {#if shown.before >= 0}<p><small>{formatComparison(cells ?? [], shown)}</small></p>{/if}
      </Cell>{/each}{/snippet}
</Table>
