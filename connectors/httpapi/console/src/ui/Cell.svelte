<script lang="ts">
  import { hasContext, type Snippet } from "svelte";
  import { formatQuantity } from "$lib/format";

  interface Props {
    label: string;
    /** Shown if there are no children. A number makes the column numeric. */
    value?: string | number;
    decimals?: number;
    numeric?: boolean;
    /** On a phone, the cell has a line of its own and no label. */
    wide?: boolean;
    /** The cell has only buttons or a checkbox, so its column is neither sorted nor exported. */
    controls?: boolean;
    children?: Snippet;
  }
  let { label, value, decimals, numeric, wide, children }: Props = $props();
  const isHeader = hasContext("header");
  const figures = $derived(numeric || typeof value === "number");
</script>

{#if isHeader}<th scope="col" class={{ figures }}>{label}</th>{:else}
  <td data-label={label} class={{ figures, wide, muted: !children && !value }}>
    {#if children}{@render children()}{:else if typeof value === "number"}{formatQuantity(
        value,
        decimals,
      )}{:else}{value || "–"}{/if}
  </td>{/if}

<style>
  th,
  td::before {
    color: var(--muted);
    font-size: var(--text-small);
    font-weight: 500;
    text-align: left;
  }
  @container (width >= 540px) {
    th,
    td {
      padding: 9px 10px;
      &:first-child {
        padding-left: var(--gap);
      }
      &:last-child {
        padding-right: var(--gap);
      }
    }
    .figures {
      text-align: right;
    }
    :global(.figures) + :is(th, td):not(.figures) {
      padding-left: 28px;
    }
  }
  @container (width < 540px) {
    td {
      padding: 0;
    }
    td:not(.wide)::before {
      content: attr(data-label);
      display: block;
    }
    .wide {
      grid-column: 1 / -1;
    }
  }
</style>
