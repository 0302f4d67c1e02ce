<script lang="ts">
  import { formatQuantity } from "$lib/format";
  import { nameProduct } from "$lib/products";
  import { nameItem, type Order } from "./work";

  let { lines }: { lines: Order["lines"] } = $props();
</script>

<div class="goods">
  {#each lines as { line, sku, quantity, decimals } (line)}
    <strong class="figures">{formatQuantity(quantity, decimals)} ×</strong>
    <p>
      {nameItem(sku)}
      {#if nameProduct(sku)}<small>{sku}</small>{/if}
    </p>
  {/each}
</div>

<style>
  .goods {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: 2px 8px;
    overflow-wrap: anywhere;
  }
  small {
    display: inline-block;
  }
</style>
