<!-- @component Where there are units of an item that an order lacks. -->
<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatQuantity } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { describeHolding } from "$lib/position";
  import { t } from "$lib/translate";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";

  let props: { sku: string; decimals: number } = $props();
  const { sku, decimals } = $derived(props);
  const limit = 6;
  const stock = new Poll((consistency) =>
    get("/v1/stock/{sku}/overview", { sku, limit, consistency }).catch(allowMissing),
  );
  const places = $derived(stock.value?.places.filter((place) => place.on_hand > 0) ?? []);
</script>

<Loaded from={stock}>
  {#each places as place, index (index)}<p>
      <Ref kind="place" id={place.location} />
      {t("has {holding}", { holding: describeHolding(place, decimals) })}
    </p>{:else}<p>{t("No location has stock now.")}</p>{/each}
  {#each stock.value?.inbound ?? [] as delivery, index (index)}<p>
      {t("{quantity} inbound to {place}", {
        quantity: formatQuantity(delivery.quantity, decimals),
        place: nameLocation(delivery.location),
      })}
    </p>{/each}
  {#if places.length === limit || stock.value?.more_inbound}
    <p><Ref kind="item" id={sku} text={t("Show all locations")} /></p>
  {/if}
</Loaded>

<style>
  p {
    margin-top: 4px;
  }
</style>
