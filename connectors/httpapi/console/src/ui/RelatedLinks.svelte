<!-- @component Links to the orders and alerts of an item, a place or a customer. -->
<script lang="ts">
  import { type Query, linkTo } from "$lib/address";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";

  let { query }: { query: Query } = $props();
</script>

{#if session.allows("/v1/orders")}<a class="button" href={linkTo("orders", "", query)}>{t("Show orders")}</a>{/if}
{#if session.allows("/v1/alerts")}<a class="button" href={linkTo("alerts", "", query)}>{t("Show alerts")}</a>{/if}
