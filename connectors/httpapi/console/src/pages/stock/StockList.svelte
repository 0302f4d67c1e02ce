<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  let { places }: { places: string[] } = $props();
  const stock = new Poll((consistency) => get("/v1/stock", { ...route.paging, location: places, consistency }));
</script>

<List
  from={stock}
  key={(item) => item.sku}
  empty={t("No stock matches. Clear a filter, or record a delivery or a stock count.")}
>
  {#snippet row({ decimals, ...item })}
    <Cell label={t("Item")} wide>
      <Ref kind="item" id={item.sku} />
      {#if item.atp <= 0}<Badge tone="bad" text={t("None available")} />{/if}
    </Cell>
    <Cell label={t("On hand")} value={item.on_hand} {decimals} /><Cell
      label={t("Reserved")}
      value={item.reserved}
      {decimals}
    /><Cell label={t("Available to promise")} value={item.atp} {decimals} /><Cell
      label={t("Withheld")}
      value={item.withheld}
      {decimals}
    /><Cell label={t("Inbound")} value={item.in_transit} {decimals} /><Cell label={t("Changed")} numeric>
      <Time at={item.changed} />
    </Cell>{/snippet}
</List>
