<script lang="ts">
  import { get } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { formatProduct } from "$lib/products";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";

  let filters: { words?: string[]; style: string[]; brand: string[]; prefix?: string } = $props();
  const products = new Poll((consistency) => get("/v1/products", { ...route.paging, ...filters, consistency }));
</script>

<List
  from={products}
  key={(product) => product.sku}
  empty={t("No product matches. Try fewer words, or clear a filter.")}
>
  {#snippet row(product)}
    <Cell label={t("Item")} wide><Ref kind="item" id={product.sku} text={product.sku} /></Cell>
    <Cell label={t("Name")} wide value={formatProduct(product)} />
    <Cell label={t("Style")} value={product.style} />
    <Cell label={t("Brand")} value={product.brand} />
    <Cell
      label={t("Price")}
      numeric
      value={Number(product.price) ? formatMoney(product.price, product.currency) : ""}
    />
  {/snippet}
</List>
