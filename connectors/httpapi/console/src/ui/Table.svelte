<!-- @component A table whose columns are the Cells of `row`. Where it is narrow, each row becomes a block. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import Empty from "./Empty.svelte";
  import HeaderRow from "./HeaderRow.svelte";

  interface Props {
    rows: readonly T[] | null;
    /** Keeps the focus with its row when others arrive. */
    key?: (item: T) => string;
    empty: string;
    row: Snippet<[T]>;
  }
  let { rows, key, empty, row }: Props = $props();
</script>

{#if rows?.[0]}<div>
    <table>
      <HeaderRow>{@render row(rows[0])}</HeaderRow>
      <tbody>
        {#each rows as item, index (key?.(item) ?? index)}<tr>{@render row(item)}</tr>{/each}
      </tbody>
    </table>
  </div>
{:else}<Empty text={empty} />{/if}

<style>
  div {
    overflow-x: auto;
  }
  table {
    width: 100%;
    border-collapse: collapse;
  }
  tr + tr {
    border-top: 1px solid var(--line);
  }
  tr:hover {
    background: var(--page);
  }
  @container (width < 540px) {
    table,
    tbody {
      display: block;
    }
    tr {
      display: grid;
      grid-template-columns: repeat(3, minmax(0, 1fr));
      gap: 6px 8px;
      padding: 12px var(--gap);
    }
  }
</style>
