<!--
@component A table whose columns are the Cells of `row`. It can be sorted and exported.
Where it is narrow, each row becomes a block.
-->
<script lang="ts" generics="T">
  import DownloadIcon from "@lucide/svelte/icons/download";
  import { untrack, type Snippet } from "svelte";
  import { saveCsv } from "$lib/csv";
  import { findToday } from "$lib/format";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Empty from "./Empty.svelte";
  import HeaderRow from "./HeaderRow.svelte";
  import SortChoice from "./SortChoice.svelte";
  import { type CellValue, type Sort, compareCells, listColumns, readCell, readTable } from "./cells";

  interface Props {
    rows: readonly T[] | null;
    /** Keeps the focus with its row when others arrive. */
    key?: (item: T) => string;
    empty: string;
    row: Snippet<[T]>;
    /** There are more rows than these. A Pager after the table says so too. */
    partial?: boolean;
    /** Offers the export even for a few rows. */
    exportable?: boolean;
    sort?: Sort;
    /** The rows come in the order of `sort`, since the node has sorted all pages. */
    presorted?: boolean;
  }
  let {
    rows,
    key,
    empty,
    row,
    partial = false,
    exportable = false,
    sort = $bindable(),
    presorted = false,
  }: Props = $props();
  let table = $state<HTMLTableElement>();
  let labels = $state.raw<string[]>([]);
  let values = $state.raw(new Map<string | number, CellValue>());

  /** Fewer rows are taken in at a glance, and tools would only clutter them. */
  const minRowsForTools = 5;
  const entries = $derived((rows ?? []).map((item, index) => ({ item, id: key?.(item) ?? index })));
  const isLong = $derived(entries.length >= minRowsForTools);
  const sorted = $derived.by(() => {
    if (!sort || presorted) return entries;
    const { descending } = sort;
    return entries.toSorted((a, b) => compareCells(values.get(a.id), values.get(b.id), descending));
  });

  // New rows are drawn first, then read, and then moved to their places. All that happens before the next paint.
  $effect(() => {
    if (!table || !entries.length) return;
    const columns = listColumns(table);
    labels = columns.map(({ label }) => label);
    if (!sort || presorted) return;
    const cells = columns.find(({ label }) => label === sort?.label)?.cells ?? [];
    values = new Map(untrack(() => sorted).map(({ id }, index) => [id, readCell(cells[index])]));
  });

  /** Goes from ascending to descending, and then back to the order of `rows`. */
  function cycleSort(label: string) {
    if (sort?.label !== label) sort = { label, descending: false };
    else sort = sort.descending ? undefined : { label, descending: true };
  }

  function exportRows() {
    if (table) saveCsv(`${route.section || "export"}-${findToday()}`, readTable(table));
  }
</script>

{#if rows?.[0]}
  <div class={["table", { partial }]}>
    {#if isLong || sort}<SortChoice {labels} bind:sort />{/if}
    <div class="scroller">
      <table bind:this={table}>
        <thead>
          <HeaderRow {sort} onsort={rows.length > 1 || sort ? cycleSort : undefined}>{@render row(rows[0])}</HeaderRow>
          {#if sort && !presorted}
            <tr class="note">
              <td colspan={table?.rows[0]?.cells.length}>
                <small>{t("Only the rows on this page are sorted. There are more rows.")}</small>
              </td>
            </tr>
          {/if}
        </thead>
        <tbody>
          {#each sorted as { item, id } (id)}<tr>{@render row(item)}</tr>{/each}
        </tbody>
      </table>
    </div>
    {#if isLong || exportable}
      <div class="export">
        <button type="button" class="quiet" onclick={exportRows}>
          <DownloadIcon size={14} />{t("Export rows")}
        </button>
      </div>
    {/if}
  </div>
{:else}<Empty text={empty} />{/if}

<style>
  .table {
    position: relative;
  }
  .scroller {
    overflow-x: auto;
  }
  table {
    width: 100%;
    border-collapse: collapse;
  }
  tbody tr + tr {
    border-top: 1px solid var(--line);
  }
  tbody tr:hover {
    background: var(--page);
  }
  tbody tr:has(:global(input:checked)) {
    background: var(--accent-soft);
  }
  .note {
    display: none;
    background: var(--accent-soft);
    td {
      padding: 4px var(--gap);
    }
  }
  .partial .note,
  .table:has(:global(~ .pager)) .note {
    display: table-row;
  }
  .export {
    display: flex;
    padding: 3px 6px;
    border-top: 1px solid var(--line);
  }
  /* It shares the pager's line, whose left side is free. */
  .table:has(:global(+ .pager)) .export {
    position: absolute;
    top: 100%;
    padding-block: 11px 0;
    border: 0;
  }
  @container (width < 540px) {
    table,
    tbody {
      display: block;
    }
    thead {
      display: table;
      width: 100%;
    }
    tbody tr {
      display: grid;
      grid-template-columns: repeat(3, minmax(0, 1fr));
      gap: 6px 8px;
      padding: 12px var(--gap);
    }
  }
</style>
