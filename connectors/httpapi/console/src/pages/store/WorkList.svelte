<!-- @component The most urgent items of a store's work, and a button for more of them. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import type { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";

  interface Props {
    from: Poll<{ items: T[]; total: number }>;
    key: (item: T) => string;
    /** How many items `from` asks for. */
    limit: number;
    empty: string;
    row: Snippet<[T]>;
  }
  let { from, key, limit = $bindable(), empty, row }: Props = $props();
  const most = 100; // that the API gives
</script>

<Loaded {from}>
  {#snippet children({ items, total })}
    {#if items.length}
      <!-- Rows must not shift while somebody aims at one. -->
      <ul onpointermove={from.postpone} onpointerdown={from.postpone}>
        {#each items as item (key(item))}<li>{@render row(item)}</li>{/each}
      </ul>
    {:else}<Empty text={empty} />{/if}
    {#if total > limit}
      <div class="inline spread">
        <small>{t("{shown, number} of {total, number}", { shown: items.length, total })}</small>
        {#if limit < most}<button onclick={() => (limit = Math.min(limit + 20, most))}>{t("Show more")}</button>{/if}
      </div>
    {/if}
  {/snippet}
</Loaded>

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    padding: 14px var(--gap);
    overflow-wrap: anywhere;
  }
  li + li,
  div {
    border-top: 1px solid var(--line);
  }
  div {
    padding: 10px var(--gap);
  }
  li :global(.buttons) {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    margin-top: 2px;
  }
  li :global(.buttons > *) {
    padding-inline: 14px;
  }
  @container (width < 440px) {
    li :global(.buttons > *) {
      flex: auto;
      padding-inline: 6px;
    }
  }
</style>
