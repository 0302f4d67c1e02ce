<!-- @component One page of a list of the API, as a table. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import { Poll } from "$lib/poll.svelte";
  import Loaded from "./Loaded.svelte";
  import Pager from "./Pager.svelte";
  import Table from "./Table.svelte";
  import Time from "./Time.svelte";

  interface Props {
    from: Poll<{ items: T[]; next?: string; since?: string | null }>;
    key?: (item: T) => string;
    empty: string;
    row: Snippet<[T]>;
  }
  let { from, key, empty, row }: Props = $props();
</script>

<Loaded {from}>
  {#snippet children(page)}
    <!-- Rows must not shift while somebody aims at one. -->
    <div role="presentation" onpointermove={from.postpone}><Table rows={page.items} {key} {empty} {row} /></div>
    {#if page.since}<p class="padded muted">This list is complete only from <Time at={page.since} />.</p>{/if}
    <Pager next={page.next} />
  {/snippet}
</Loaded>
