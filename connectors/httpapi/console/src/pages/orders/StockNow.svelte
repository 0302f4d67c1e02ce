<!-- @component Where there are units of an item that an order lacks. -->
<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatQuantity } from "$lib/format";
  import { listInbound } from "$lib/inbound";
  import { Poll } from "$lib/poll.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";
  import { describeHolding } from "./reasons";

  let props: { sku: string; decimals: number } = $props();
  const { sku, decimals } = $derived(props);
  const stock = new Poll((consistency) => get("/v1/stock/{sku}", { sku, consistency }).catch(allowMissing));
  const places = $derived(stock.value?.places.filter((place) => place.on_hand > 0).sort((a, b) => b.atp - a.atp) ?? []);
</script>

<Loaded from={stock}>
  {#each places.slice(0, 6) as place, index (index)}<p>
      <Ref kind="place" id={place.location} /> has {describeHolding(place, decimals)}
    </p>{:else}<p>No place has any now.</p>{/each}
  {#if places.length > 6}<p><Ref kind="item" id={sku} text="All {places.length} places" /></p>{/if}
  {#each listInbound(stock.value) as delivery, index (index)}<p>
      {formatQuantity(delivery.quantity, decimals)} on the way to <Ref kind="place" id={delivery.location} />
    </p>{/each}
</Loaded>

<style>
  p {
    margin-top: 4px;
  }
</style>
