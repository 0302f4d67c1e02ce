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
    ["on_hand", t("In the book")],
    ["reserved", t("Promised")],
    ["atp", t("Free to promise")],
    ["in_transit", t("On the way")],
  ] as const;
  const names = [t("Promised"), t("Free"), t("Safety stock or held back")];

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
    title={t("By place")}
    about={placeCount > limit
      ? t("{count, number} places, those with the most free units first.", { count: placeCount })
      : ""}
  >
    {#snippet actions()}<Legend {names} />{/snippet}
    <Table
      rows={places}
      empty={location
        ? t("This place has never had the item.")
        : t("No place has had this item. Check its spelling, or book a delivery.")}
    >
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
    {#if !location}<Pager name="skip" next={offset + limit < placeCount ? String(offset + limit) : undefined} />{/if}
  </Card>
  <div class="halves">
    <Card
      title={t("On the way")}
      about={stock.value?.more_inbound ? t("Only the earliest deliveries are listed.") : ""}
    >
      <Table
        rows={stock.value?.inbound ?? []}
        partial={stock.value?.more_inbound}
        empty={stock.value?.more_inbound ? t("None of these is of this place.") : t("No delivery is expected.")}
      >
        {#snippet row(delivery)}<Cell label={t("For place")}>
            <Ref kind="place" id={delivery.location} />
          </Cell><Cell label={t("Arrives")}>
            <Time at={delivery.arrives} />
          </Cell><Cell label={t("Quantity")} value={delivery.quantity} {decimals} />{/snippet}
      </Table>
    </Card>
    <Card
      title={t("Asked for in vain")}
      about={stock.value?.more_unmet ? t("Only the latest are listed. The report of unmet demand has all.") : ""}
    >
      <Table
        rows={stock.value?.unmet ?? []}
        partial={stock.value?.more_unmet}
        empty={stock.value?.more_unmet
          ? t("None of these is of this place.")
          : t("Nobody has asked for it where it was sold out.")}
      >
        {#snippet row(demand)}<Cell label={t("Place")}><Ref kind="place" id={demand.location} /></Cell><Cell
            label={t("Day")}
            value={demand.day}
          /><Cell label={t("Enquiries")} value={demand.customers + demand.anonymous} />{/snippet}
      </Table>
    </Card>
  </div>
</Loaded>
