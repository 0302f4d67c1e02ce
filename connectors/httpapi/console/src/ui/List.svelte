<!-- @component One page of a list of the API, as a table. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import { formatTime } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Loaded from "./Loaded.svelte";
  import Pager from "./Pager.svelte";
  import Table from "./Table.svelte";
  import type { Sort } from "./cells";

  interface Props {
    from: Poll<{ items: T[]; next?: string; since?: string | null }>;
    key?: (item: T) => string;
    empty: string;
    row: Snippet<[T]>;
  }
  let { from, key, empty, row }: Props = $props();
  // It is kept here, since another page or filter makes a new table.
  let sort = $state.raw<Sort>();
</script>

<Loaded {from}>
  {#snippet children(page)}
    <!-- Rows must not shift while somebody aims at one. -->
    <div role="presentation" onpointermove={from.postpone}>
      <Table rows={page.items} {key} {empty} {row} exportable bind:sort />
      <Pager next={page.next} />
    </div>
    {#if page.since}
      <p class="padded muted">{t("This list is complete only from {time}.", { time: formatTime(page.since) })}</p>
    {/if}
  {/snippet}
</Loaded>
