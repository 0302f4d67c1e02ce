<script lang="ts">
  import type { RefKind } from "$lib/references";
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import type { Sort } from "$ui/cells";
  import { formatComparison, formatShown, isFigure, nameColumn, type ShownColumn } from "./report";

  interface Props {
    columns: ShownColumn[];
    rows: (unknown[] | null)[];
    sort?: Sort;
    presorted?: boolean;
  }
  let { columns, rows, sort = $bindable(), presorted }: Props = $props();
  const kinds: Record<string, RefKind> = { place: "place", origin: "place", fulfiller: "place", sku: "item" };
</script>

<Table {rows} {presorted} bind:sort empty={t("No data. Choose a longer period or another location.")}>
  {#snippet row(cells)}{#each columns as shown (shown.at)}
      {const { column, at } = $derived(shown)}
      {const kind = $derived(kinds[column.name])}
      {const id = $derived(String(cells?.[at] ?? ""))}
      <Cell label={nameColumn(column.name)} numeric={isFigure(column)}>
        {#if kind}<Ref {kind} {id} text={id} />{:else}{formatShown(cells, shown)}{/if}
        {#if shown.before >= 0}<p><small>{formatComparison(cells ?? [], shown)}</small></p>{/if}
      </Cell>{/each}{/snippet}
</Table>
