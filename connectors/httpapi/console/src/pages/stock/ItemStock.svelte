<!-- @component An item's sums, a page of its places, and what is on the way or was missed. -->
<script lang="ts">
  import { allowMissing, get, type Schemas } from "$lib/api";
  import { formatQuantity, formatShare } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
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
  import Pager from "$ui/Pager.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import Time from "$ui/Time.svelte";

  let { sku, decimals }: { sku: string; decimals?: number } = $props();
  const limit = 25;
  // The page also lists the item's sizes, whose cursor is `after`.
  const offset = $derived(Number(route.query.skip) || 0);
  const location = $derived(route.query.place);
  const stock = new Poll(
    (consistency) =>
      get("/v1/stock/{sku}/overview", { sku, location, offset: location ? 0 : offset, limit, consistency }).catch(
        allowMissing,
      ),
    { lingers: true, lapses: true },
  );
  const places = $derived(stock.value?.places ?? []);
  const placeCount = $derived(stock.value?.place_count ?? 0);
  const scale = $derived(Math.max(...places.map((place) => place.on_hand)));
  const seesHistory = session.allows("/v1/stock/{sku}/history");

  const totals = [
    ["on_hand", t("On hand")],
    ["reserved", t("Reserved")],
    ["atp", t("Available to promise")],
    ["in_transit", t("Inbound")],
  ] as const;
  const names = [t("Reserved"), t("Available"), t("Safety stock or withheld")];

  function divideStock({ reserved, atp, on_hand }: Schemas["StockOverview"]["places"][number]) {
    return [reserved, atp, on_hand - reserved - atp].map((size, index) => ({
      name: names[index] ?? "",
      size,
      text: formatQuantity(size, decimals),
    }));
  }
</script>

<Loaded from={stock}>
  <Card>
    <Facts>
      {#each totals as [field, label] (field)}
        <Fact {label} figure={formatQuantity(stock.value?.[field] ?? 0, decimals)} />
      {/each}
    </Facts>
  </Card>
  {#if location || placeCount > limit}<div class="fields"><PlaceFilter name="place" /></div>{/if}
  <Card
    title={t("By location")}
    about={placeCount > limit
      ? t("{count, number} locations, sorted by available units, highest first.", { count: placeCount })
      : ""}
  >
    {#snippet actions()}<Legend {names} />{/snippet}
    <Table
      rows={places}
      empty={location
        ? t("This location has never stocked this item.")
        : t("No location has stocked this item. Check the SKU, or record a delivery.")}
    >
      {#snippet row(place)}
        <Cell label={t("Location")} wide>
          <Ref kind="place" id={place.location} />
          {#if place.pool !== "store"}<small>{place.pool}</small>{/if}
        </Cell><Cell label={t("Share of the stock")} wide><Bar parts={divideStock(place)} {scale} /></Cell>
        <Cell label={t("On hand")} value={place.on_hand} {decimals} /><Cell
          label={t("Reserved")}
          value={place.reserved}
          {decimals}
        /><Cell label={t("Available")} value={place.atp} {decimals} /><Cell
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
    {#if !location}<Pager name="skip" next={offset + limit < placeCount ? String(offset + limit) : undefined} />{/if}
  </Card>
  <div class="halves">
    <Card title={t("Inbound")} about={stock.value?.more_inbound ? t("Only the earliest deliveries are listed.") : ""}>
      <Table
        rows={stock.value?.inbound ?? []}
        partial={stock.value?.more_inbound}
        empty={stock.value?.more_inbound
          ? t("None of the listed entries is for this location.")
          : t("No delivery is expected.")}
      >
        {#snippet row(delivery)}<Cell label={t("For location")}>
            <Ref kind="place" id={delivery.location} />
          </Cell><Cell label={t("Arrives")}>
            <Time at={delivery.arrives} />
          </Cell><Cell label={t("Quantity")} value={delivery.quantity} {decimals} />{/snippet}
      </Table>
    </Card>
    <Card
      title={t("Unmet demand")}
      about={stock.value?.more_unmet
        ? t("Only the latest enquiries are listed. The unmet demand report covers all enquiries.")
        : ""}
    >
      <Table
        rows={stock.value?.unmet ?? []}
        partial={stock.value?.more_unmet}
        empty={stock.value?.more_unmet
          ? t("None of the listed entries is for this location.")
          : t("No customer has asked for this item where it was sold out.")}
      >
        {#snippet row(demand)}<Cell label={t("Location")}><Ref kind="place" id={demand.location} /></Cell><Cell
            label={t("Day")}
            value={demand.day}
          /><Cell label={t("Enquiries")} value={demand.customers + demand.anonymous} />{/snippet}
      </Table>
    </Card>
  </div>
</Loaded>
