<script lang="ts">
  import { get } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Filter from "$ui/Filter.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import PlaceFilter from "$ui/PlaceFilter.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  let { id }: { id?: string } = $props();
  const sales = new Poll((consistency) =>
    get("/v1/sales", {
      ...route.paging,
      ...route.period,
      receipt: id ? [id] : [],
      location: route.filter("location"),
      consistency,
    }),
  );
</script>

<Page title={id ? t("Receipt {id}", { id }) : t("POS receipts")} about={t("POS sales are kept for 31 days.")}>
  <div class="fields">
    {#if !id}<Filter name="prefix" label={t("Receipt number")} />{/if}
    <PlaceFilter /><PeriodFilter />
  </div>
  <Card>
    <List from={sales} empty={t("No receipt matches. Check the receipt number and the location.")}>
      {#snippet row(sale)}<Cell label={t("Receipt")} wide><Ref kind="receipt" id={sale.receipt} /></Cell><Cell
          label={t("Location")}
        >
          <Ref kind="place" id={sale.location} />
        </Cell><Cell label={t("Time")}><Time at={sale.time} /></Cell><Cell
          label={t("Amount")}
          numeric
          value={formatMoney(sale.amount, sale.currency)}
        />{/snippet}
    </List>
  </Card>
</Page>
