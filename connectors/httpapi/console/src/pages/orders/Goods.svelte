<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney, formatQuantity } from "$lib/format";
  import { session } from "$lib/session.svelte";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import StockNow from "./StockNow.svelte";

  let { order }: { order: Schemas["Order"] } = $props();
  const states = ["waiting", "backordered", "failed", "cancelled", "expired", "shipped", "returned"] as const;
  // Each of these asks for its stock, and an order can have thousands of lines.
  const lacking = $derived(
    session.allows("/v1/stock/{sku}") ? order.lines.filter((line) => line.failed || line.backordered).slice(0, 10) : [],
  );
</script>

<Card title="Where the goods are">
  <Table rows={order.lines} empty="The order has no lines yet.">
    {#snippet row(line)}
      <Cell label="Item">
        <Ref kind="item" id={line.sku} />{#if line.bundle}<p>
            <small>Part of <Ref kind="item" id={line.bundle.sku} /></small>
          </p>{/if}
      </Cell>
      <Cell label="Ordered" value={line.quantity} decimals={line.decimals} /><Cell
        label="Unit price"
        numeric
        value={formatMoney(line.unit_price, order.currency)}
      />
      <Cell label="Now" wide>
        <div class="inline">
          {#each line.parts as part, index (index)}<Badge
              tone="info"
              text="{formatQuantity(part.quantity, line.decimals)} reserved"
            /><Ref kind="place" id={part.location} />{/each}
          {#each states.filter((state) => line[state]) as code (code)}<Badge
              {code}
              text="{formatQuantity(line[code] ?? 0, line.decimals)} {code}"
            />{/each}
        </div>
        {#if lacking.includes(line)}<StockNow sku={line.sku} decimals={line.decimals} />{/if}
      </Cell>
    {/snippet}
  </Table>
</Card>
