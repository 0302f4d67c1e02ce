<!-- @component An order's shipments and returns. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatQuantity } from "$lib/format";
  import { t } from "$lib/translate";
  import { chooseTone, nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Moment from "$ui/Moment.svelte";
  import Ref from "$ui/Ref.svelte";

  let { order }: { order: Schemas["Order"] } = $props();
  const decimals = $derived(new Map(order.lines.map((line) => [line.sku, line.decimals])));
</script>

{#snippet goods(lines: { sku: string; quantity: number }[])}
  {#each lines as line, index (index)}
    <span>{formatQuantity(line.quantity, decimals.get(line.sku))} × <Ref kind="item" id={line.sku} /></span>
  {/each}
{/snippet}

{#if order.shipments?.length}
  <Card title={t("Shipments")}>
    <ol class="padded">
      {#each order.shipments as shipment, index (index)}
        <Moment title={nameCode(shipment.state)} at={shipment.at} tone={chooseTone(shipment.state)}>
          <span>{shipment.document}</span>
          {#if shipment.location}<Ref kind="place" id={shipment.location} />{/if}
          {#if shipment.store}→ <Ref kind="place" id={shipment.store} />{/if}
          <span>{shipment.carrier} {shipment.tracking_number}</span>
          {@render goods(shipment.lines)}
        </Moment>
      {/each}
    </ol>
  </Card>
{/if}
{#if order.returns?.length}
  <Card title={t("Returns of this order")}>
    <ol class="padded">
      {#each order.returns as back, index (index)}
        <Moment
          title={back.state === "waiting" ? t("Waiting for its shipment") : nameCode(back.state)}
          at={back.at}
          tone={chooseTone(back.state)}
        >
          <span>{back.document}</span>
          <Ref kind="place" id={back.location} />
          {#if back.reason}<span>{nameCode(back.reason)}</span>{/if}
          {@render goods(back.lines)}
        </Moment>
      {/each}
    </ol>
  </Card>
{/if}
