<script lang="ts">
  import { formatMoney, formatQuantity, formatShare, sumBy } from "$lib/format";
  import { listInbound } from "$lib/inbound";
  import { findProduct, findStockSums, readStock } from "$lib/lookups";
  import { Poll } from "$lib/poll.svelte";
  import { formatProduct } from "$lib/products";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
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
  import ShelfHistory from "./ShelfHistory.svelte";

  let { id }: { id: string } = $props();
  const product = new Poll(async () => (await findProduct(id)) ?? null, { everyMs: 0 });
  // With a location and a pool, the page shows that shelf’s history in place of all shelves.
  const { location, pool } = $derived(route.query);
  const showsHistory = $derived(Boolean(location && pool));
  const seesHistory = session.allows("/v1/stock/{sku}/history");
  const mostPlaces = $derived(route.query.places === "all" ? undefined : 50);
  const stock = new Poll(async (consistency) => {
    const found = showsHistory ? null : await readStock(id, consistency, mostPlaces);
    // The list sums only a token's own places, which would pass for the chain’s figures here.
    const hasSums = found?.isPartial && !session.caller?.locations;
    return found && { ...found, sums: hasSums ? await findStockSums(id) : undefined };
  });
  const decimals = $derived(product.value?.decimals);
  const places = $derived(stock.value?.places ?? []);
  const summed = $derived.by((): Record<(typeof totals)[number][0], number>[] => {
    if (!stock.value?.isPartial) return places;
    return stock.value.sums ? [stock.value.sums] : [];
  });
  const scale = $derived(Math.max(...places.map((place) => place.on_hand)));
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

  const totals = [
    ["on_hand", t("In the book")],
    ["reserved", t("Promised")],
    ["atp", t("Free to promise")],
    ["in_transit", t("On the way")],
  ] as const;
  const names = [t("Promised"), t("Free"), t("Safety stock or held back")];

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
    {#if location && pool}<ShelfHistory sku={id} {location} {pool} {decimals} />{:else}<Loaded from={stock}>
        {#if product.value?.parts?.length}<Notice tone="info" title={t("This bundle’s stock is that of its parts")}>
            <Ref kind="item" id={product.value.parts.map((part) => part.sku)} />
          </Notice>{/if}
        {#if summed.length || !stock.value?.isPartial}<Card>
            <Facts>
              {#each totals as [field, label] (field)}<Fact
                  {label}
                  figure={formatQuantity(
                    sumBy(summed, (place) => place[field]),
                    decimals,
                  )}
                />{/each}
            </Facts>
          </Card>{/if}
        {#if stock.value?.isPartial}
          <Notice
            tone="info"
            title={t("This page shows only {count, number} of the places that can promise the item", {
              count: places.length,
            })}
          >
            <p>{t("Transfers to other places may be missing too.")}</p>
            <a href={route.linkWith({ places: "all" })}>{t("Show all places")}</a>
          </Notice>
        {/if}
        <Card title={t("By place")}>
          {#snippet actions()}<Legend {names} />{/snippet}
          <Table rows={places} empty={t("No place has had this item. Check its spelling, or book a delivery.")}>
            {#snippet row(place)}
              <Cell label={t("Place")} wide>
                <Ref kind="place" id={place.location} />
                {#if place.pool !== "store"}<small>{place.pool}</small>{/if}
              </Cell><Cell label={t("Share of the stock")} wide><Bar parts={divideStock(place)} {scale} /></Cell>
              <Cell label={t("In the book")} value={place.on_hand} {decimals} /><Cell
                label={t("Promised")}
                value={place.reserved}
                {decimals}
              /><Cell label={t("Free")} value={place.atp} {decimals} /><Cell
                label={t("Not seen")}
                value={place.missing}
                {decimals}
              /><Cell label={t("Confidence")} numeric value={formatShare(place.confidence)} /><Cell
                label={t("Last counted")}
                numeric
              >
                <Time at={place.counted} />
              </Cell>
              <Cell label={t("Movements")} controls>
                {#if seesHistory && session.hasPlace(place.location)}
                  <a href={route.linkWith({ location: place.location, pool: place.pool })}>{t("History")}</a>
                {/if}
              </Cell>{/snippet}
          </Table>
        </Card>
        <div class="halves">
          <Card title={t("On the way")}>
            <Table
              rows={listInbound(stock.value)}
              empty={stock.value?.isPartial
                ? t("No delivery is expected at the places shown.")
                : t("No delivery is expected.")}
            >
              {#snippet row(delivery)}<Cell label={t("For place")}>
                  <Ref kind="place" id={delivery.location} />
                </Cell><Cell label={t("Arrives")}>
                  <Time at={delivery.arrives} />
                </Cell><Cell label={t("Quantity")} value={delivery.quantity} {decimals} />{/snippet}
            </Table>
          </Card>
          <Card title={t("Asked for in vain")}>
            <Table rows={stock.value?.unmet ?? []} empty={t("Nobody has asked for it where it was sold out.")}>
              {#snippet row(demand)}<Cell label={t("Place")}><Ref kind="place" id={demand.location} /></Cell><Cell
                  label={t("Day")}
                  value={demand.day}
                /><Cell label={t("Enquiries")} value={demand.customers + demand.anonymous} />{/snippet}
            </Table>
          </Card>
        </div>
        {#if product.value?.style}<Card title={t("All sizes and colours")}>
            <ProductList style={[product.value.style]} brand={[product.value.brand]} />
          </Card>{/if}
      </Loaded>{/if}
  </Loaded>
</Page>
