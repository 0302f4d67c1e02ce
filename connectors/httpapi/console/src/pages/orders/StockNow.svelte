<!-- @component Where there are units of an item that an order lacks. -->
<script lang="ts">
  import { formatQuantity } from "$lib/format";
  import { listInbound } from "$lib/inbound";
  import { readStock } from "$lib/lookups";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";
  import { describeHolding } from "./reasons";

  let props: { sku: string; decimals: number } = $props();
  const { sku, decimals } = $derived(props);
  const stock = new Poll((consistency) => readStock(sku, consistency, 50));
  const places = $derived(stock.value?.places.filter((place) => place.on_hand > 0).sort((a, b) => b.atp - a.atp) ?? []);
</script>

<Loaded from={stock}>
  {#each places.slice(0, 6) as place, index (index)}<p>
      <Ref kind="place" id={place.location} />
      {t("has {holding}", { holding: describeHolding(place, decimals) })}
    </p>{:else}<p>{t("No place has any now.")}</p>{/each}
  {#if places.length > 6}<p>
      <Ref
        kind="item"
        query="?places=all"
        id={sku}
        text={stock.value?.isPartial ? t("Show all places") : t("All {count, number} places", { count: places.length })}
      />
    </p>{/if}
  {#each listInbound(stock.value) as delivery, index (index)}<p>
      {t("{quantity} on the way to {place}", {
        quantity: formatQuantity(delivery.quantity, decimals),
        place: delivery.location,
      })}
    </p>{/each}
</Loaded>

<style>
  p {
    margin-top: 4px;
  }
</style>
