<script lang="ts">
  import { formatMoney } from "$lib/format";
  import { findProduct } from "$lib/lookups";
  import { Poll } from "$lib/poll.svelte";
  import { formatProduct } from "$lib/products";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import RelatedLinks from "$ui/RelatedLinks.svelte";
  import ItemStock from "./ItemStock.svelte";
  import ProductList from "./ProductList.svelte";
  import ShelfHistory from "./ShelfHistory.svelte";

  let { id }: { id: string } = $props();
  const product = new Poll(async () => (await findProduct(id)) ?? null, { everyMs: 0 });
  // With a location and a pool, the page shows that shelf’s history in place of all shelves.
  const { location, pool } = $derived(route.query);
  const decimals = $derived(product.value?.decimals);
  const name = $derived(product.value?.name ? formatProduct(product.value) : "");
  const about = $derived(
    product.value
      ? [
          name && id,
          product.value.brand,
          product.value.category,
          Number(product.value.price) && formatMoney(product.value.price, product.value.currency),
          decimals && t("sold by weight"),
        ]
      : [],
  );
</script>

<Page title={name || id} about={about.filter(Boolean).join(" · ")}>
  {#snippet actions()}<RelatedLinks query={{ sku: id }} />{/snippet}
  <Loaded from={product}>
    {#if location && pool}<ShelfHistory sku={id} {location} {pool} {decimals} />{:else}
      {#if product.value?.parts?.length}<Notice tone="info" title={t("This bundle’s stock comes from its components")}>
          <Ref kind="item" id={product.value.parts.map((part) => part.sku)} />
        </Notice>{/if}
      <ItemStock sku={id} {decimals} />
      {#if product.value?.style}<Card title={t("All sizes and colours")}>
          <ProductList style={[product.value.style]} brand={[product.value.brand]} />
        </Card>{/if}
    {/if}
  </Loaded>
</Page>
