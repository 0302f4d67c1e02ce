<!-- @component One page of the movements of an item at one place, the newest first. -->
<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatQuantity } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { listDeductions } from "$lib/position";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Pager from "$ui/Pager.svelte";
  import Table from "$ui/Table.svelte";
  import Time from "$ui/Time.svelte";

  let { sku, location, pool, decimals }: { sku: string; location: string; pool: string; decimals?: number } = $props();
  const answer = new Poll(async (consistency) => {
    const { after, limit } = route.paging;
    const all = await get("/v1/stock/{sku}/history", { sku, location, pool, after, limit, consistency }).catch(
      allowMissing,
    );
    return all?.shelves[0] ?? null;
  });

  const causes: Record<string, string> = {
    sale: t("POS sale"),
    return: t("Returned by a customer"),
    shipment: t("Shipped for an order"),
    void: t("Shipment voided"),
    receipt: t("Delivered by a supplier"),
    transfer_out: t("Transferred out"),
    transfer_in: t("Transferred in"),
    adjustment: t("Adjusted"),
    count: t("Counted"),
    import: t("Imported"),
    rfid: t("Counted by RFID"),
    epcis: t("Reported by EPCIS"),
    withheld: t("Withheld"),
    released: t("No longer withheld"),
  };
  const notes: Record<string, string> = {
    late_count: t("The count arrived late, so later movements were added to the counted quantity."),
    before_count: t("This movement predates the last count, which already includes it."),
    beyond_book: t("More units were removed than system inventory showed. The excess is recorded as a deficit."),
    settles_deficit: t("Some of these units offset an earlier deficit in system inventory."),
  };
  const endings: Record<string, string> = {
    dropped: t("Older movements are no longer kept."),
    unrecorded: t("Older movements were not recorded."),
  };
  const formatChange = (change: number) => `${change > 0 ? "+" : ""}${formatQuantity(change, decimals)}`;
</script>

<Card
  title={t("History at {place}", { place: nameLocation(location) })}
  about={pool === "store" ? "" : t("Stock pool: {pool}", { pool })}
>
  {#snippet actions()}<a class="button" href={route.linkWith({ location: "", pool: "" })}>
      {t("Show all locations")}
    </a>{/snippet}
  <Loaded from={answer}>
    {#snippet children(shelf)}
      {#if shelf}
        <Facts>
          <Fact label={t("On hand")} figure={formatQuantity(shelf.on_hand, decimals)} />
          {#each listDeductions(shelf) as { field, label, units } (field)}
            <Fact {label} figure={formatQuantity(units, decimals)} />
          {/each}
          <Fact label={t("Available to promise")} figure={formatQuantity(shelf.atp, decimals)} />
        </Facts>
        <Table rows={shelf.history.movements} key={(move) => String(move.sequence)} empty={t("No stock movements.")}>
          {#snippet row(move)}
            <Cell label={t("What happened")} wide>
              {causes[move.cause] ?? nameCode(move.cause)}
              {#if move.detail}<small>{move.detail}</small>{/if}
              {#if move.note}<p><small>{notes[move.note] ?? nameCode(move.note)}</small></p>{/if}
            </Cell>
            <Cell label={t("Time")} wide><Time at={move.time} /></Cell>
            <Cell label={t("Document")} value={move.document} />
            <Cell label={t("In or out")} numeric value={formatChange(move.change)} />
            <Cell label={t("On hand")} value={move.on_hand} {decimals} />
          {/snippet}
        </Table>
        {#if endings[shelf.history.older]}<p class="padded muted">{endings[shelf.history.older]}</p>{/if}
        <Pager next={shelf.history.next} />
      {:else}<Empty text={t("This location has never stocked this item.")} />{/if}
    {/snippet}
  </Loaded>
</Card>
