<!-- @component Finds a product by its name or SKU. A single match is chosen at once. -->
<script lang="ts" module>
  export interface Item {
    sku: string;
    decimals?: number;
  }
</script>

<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { noteProducts } from "$lib/products";
  import { t } from "$lib/translate";
  import Failure from "$ui/Failure.svelte";
  import { nameItem } from "./work";

  let { onchoose }: { onchoose: (item?: Item) => void } = $props();
  const limit = 5;
  let typed = $state("");
  let sku = $state("");

  async function findItems(text: string): Promise<Item[]> {
    if (!/[\p{L}\p{N}]/u.test(text)) return []; // the node refuses a search without a word
    const page = { limit, consistency: "stale" } as const;
    const pages = await Promise.all([
      get("/v1/products", { ...page, prefix: text }),
      get("/v1/products", { ...page, words: [text] }),
    ]);
    const products = new Map(pages.flatMap(({ items }) => items).map((product) => [product.sku, product]));
    noteProducts(
      Object.fromEntries([...products].map(([id, product]) => [id, { ...product, name: product.name ?? "" }])),
    );
    if (products.size) return [...products.values()].slice(0, limit);
    return (await get("/v1/stock", { ...page, prefix: text })).items; // goods need no product record
  }

  const items = new Poll(() => findItems(typed.trim()), { everyMs: 0 });
  const item = $derived(items.value?.length === 1 ? items.value[0] : items.value?.find((each) => each.sku === sku));
  $effect(() => onchoose(item));
</script>

<div>
  <label>
    {t("Item")}
    <input name="search" type="search" placeholder={t("Name or SKU")} maxlength="100" required bind:value={typed} />
  </label>
  {#if items.error}<Failure error={items.error} retry={items.refresh} />{/if}
  {#each items.value ?? [] as each (each.sku)}
    <label class="choice">
      <input type="radio" name="item" checked={each.sku === item?.sku} onchange={() => (sku = each.sku)} />
      {nameItem(each.sku)}
    </label>
  {/each}
  {#if typed.trim() && items.value?.length === 0}<small>{t("No item matches.")}</small>{/if}
</div>
