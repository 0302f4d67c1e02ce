<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatMoney, formatQuantity, formatShare, sumBy } from "$lib/format";
  import { listInbound } from "$lib/inbound";
  import { findProduct } from "$lib/lookups";
  import { Poll } from "$lib/poll.svelte";
  import { formatProduct } from "$lib/products";
  import Bar from "$ui/Bar.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Legend from "$ui/Legend.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import RelatedLinks from "$ui/RelatedLinks.svelte";
  import Table from "$ui/Table.svelte";
  import Time from "$ui/Time.svelte";
  import ProductList from "./ProductList.svelte";

  let { id }: { id: string } = $props();
  const product = new Poll(async () => (await findProduct(id)) ?? null, { everyMs: 0 });
  const stock = new Poll((consistency) => get("/v1/stock/{sku}", { sku: id, consistency }).catch(allowMissing));
  const decimals = $derived(product.value?.decimals);
  const places = $derived(stock.value?.places ?? []);
  const scale = $derived(Math.max(...places.map((place) => place.on_hand)));
  const name = $derived(product.value?.name ? formatProduct(product.value) : "");
  const about = $derived(
    product.value
      ? [
          name && id,
          product.value.brand,
          product.value.category,
          formatMoney(product.value.price, product.value.currency),
          decimals && "sold by weight",
        ]
      : [],
  );

  const totals = [
    ["on_hand", "In the book"],
    ["reserved", "Promised"],
    ["atp", "Free to promise"],
    ["in_transit", "On the way"],
  ] as const;
  const names = ["Promised", "Free", "Safety stock or held back"];

  function divideStock({ reserved, atp, on_hand }: (typeof places)[number]) {
    return [reserved, atp, on_hand - reserved - atp].map((size, index) => ({
      name: names[index] ?? "",
      size,
      text: formatQuantity(size, decimals),
    }));
  }
</script>

<Page title={name || id} about={about.filter(Boolean).join(" · ")}>
  {#snippet actions()}<RelatedLinks query={{ sku: id }} />{/snippet}
  <Loaded from={product}>
    <Loaded from={stock}>
      {#if product.value?.parts?.length}<Notice tone="info" title="This bundle’s stock is that of its parts">
          <Ref kind="item" id={product.value.parts.map((part) => part.sku)} />
        </Notice>{/if}
      <Card>
        <Facts>
          {#each totals as [field, label] (field)}<Fact
              {label}
              figure={formatQuantity(
                sumBy(places, (place) => place[field]),
                decimals,
              )}
            />{/each}
        </Facts>
      </Card>
      <Card title="By place">
        {#snippet actions()}<Legend {names} />{/snippet}
        <Table rows={places} empty="No place has had this item. Check its spelling, or book a delivery.">
          {#snippet row(place)}
            <Cell label="Place" wide>
              <Ref kind="place" id={place.location} />
              {#if place.pool !== "store"}<small>{place.pool}</small>{/if}
            </Cell><Cell label="Share of the stock" wide><Bar parts={divideStock(place)} {scale} /></Cell>
            <Cell label="In the book" value={place.on_hand} {decimals} /><Cell
              label="Promised"
              value={place.reserved}
              {decimals}
            /><Cell label="Free" value={place.atp} {decimals} /><Cell
              label="Not seen"
              value={place.missing}
              {decimals}
            /><Cell label="Confidence" numeric value={formatShare(place.confidence)} /><Cell label="Counted" numeric>
              <Time at={place.counted} />
            </Cell>{/snippet}
        </Table>
      </Card>
      <div class="halves">
        <Card title="On the way">
          <Table rows={listInbound(stock.value)} empty="No delivery is expected.">
            {#snippet row(delivery)}<Cell label="To"><Ref kind="place" id={delivery.location} /></Cell><Cell
                label="Arrives"
              >
                <Time at={delivery.arrives} />
              </Cell><Cell label="Quantity" value={delivery.quantity} {decimals} />{/snippet}
          </Table>
        </Card>
        <Card title="Asked for in vain">
          <Table rows={stock.value?.unmet ?? []} empty="Nobody has asked for it where it was sold out.">
            {#snippet row(demand)}<Cell label="Place"><Ref kind="place" id={demand.location} /></Cell><Cell
                label="Day"
                value={demand.day}
              /><Cell label="Enquiries" value={demand.customers + demand.anonymous} />{/snippet}
          </Table>
        </Card>
      </div>
      {#if product.value?.style}<Card title="All sizes and colours">
          <ProductList style={[product.value.style]} brand={[product.value.brand]} />
        </Card>{/if}
    </Loaded>
  </Loaded>
</Page>
