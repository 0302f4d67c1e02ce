<script lang="ts">
  import ArrowDownIcon from "@lucide/svelte/icons/arrow-down";
  import ArrowUpIcon from "@lucide/svelte/icons/arrow-up";
  import { getContext, type Snippet } from "svelte";
  import { formatQuantity } from "$lib/format";
  import type { Header } from "./cells";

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
  let { label, value, decimals, numeric, wide, controls, children }: Props = $props();
  const header = getContext<Header | undefined>("header");
  const figures = $derived(numeric || typeof value === "number");
</script>

{#if header}
  {const sort = $derived(header.sort?.label === label ? header.sort : undefined)}
  <th
    scope="col"
    class={{ figures }}
    data-label={controls ? undefined : label}
    aria-sort={sort && (sort.descending ? "descending" : "ascending")}
  >
    {#if header.onsort && label && !controls}
      <button type="button" onclick={() => header.onsort?.(label)}>
        {label}
        <span>
          {#if sort?.descending}<ArrowDownIcon size={12} />{:else}<ArrowUpIcon size={12} />{/if}
        </span>
      </button>
    {:else}{label}{/if}
  </th>
{:else}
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
  button {
    position: relative;
    min-height: 0;
    padding: 0;
    border: 0;
    background: none;
    color: inherit;
    font: inherit;
    text-align: inherit;
    white-space: normal;
  }
  /* It makes the whole height of the header a target. */
  button::before {
    content: "";
    position: absolute;
    inset: -9px -8px;
  }
  /* The arrow lies in the padding, so that sorting moves no column. */
  span {
    position: absolute;
    left: calc(100% + 2px);
    display: flex;
    opacity: 0;
  }
  .figures span {
    left: -14px;
  }
  button:is(:hover, :focus-visible) span {
    opacity: 0.6;
  }
  th[aria-sort] {
    color: var(--text);
    button span {
      opacity: 1;
    }
  }
  /* Chinese may break after any character, which would squeeze a column to the width of one. */
  :is(th, td:not(.wide)):lang(zh) {
    word-break: keep-all;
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
