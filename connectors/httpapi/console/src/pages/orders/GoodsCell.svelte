<script lang="ts">
  import { formatQuantity } from "$lib/format";
  import { nameProduct } from "$lib/products";
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import type { ListedOrder } from "./risks";

  let { order }: { order: ListedOrder } = $props();
  const shown = $derived(order.goods?.slice(0, 3) ?? []);
</script>

<Cell label={t("Items")} wide>
  {#each shown as { sku, quantity, decimals }, index (index)}
    <p title={sku}>{`${formatQuantity(quantity, decimals)} × ${nameProduct(sku) || sku}`}</p>
  {:else}<span class="muted">–</span>{/each}
  {#if shown.length && order.lines > shown.length}
    <small>{t("{count, plural, one {# more line} other {# more lines}}", { count: order.lines - shown.length })}</small>
  {/if}
</Cell>

<style>
  p {
    min-width: 14ch;
    max-width: 40ch;
    overflow-wrap: anywhere;
  }
</style>
