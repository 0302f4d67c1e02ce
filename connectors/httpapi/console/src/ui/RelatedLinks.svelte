<!-- @component Links to the orders and alerts of an item, a place or a customer. -->
<script lang="ts">
  import { type Query, linkTo } from "$lib/address";
  import { session } from "$lib/session.svelte";

  let { query }: { query: Query } = $props();
</script>

{#if session.allows("/v1/orders")}<a class="button" href={linkTo("orders", "", query)}>Show orders</a>{/if}
{#if session.allows("/v1/alerts")}<a class="button" href={linkTo("alerts", "", query)}>Show alerts</a>{/if}
