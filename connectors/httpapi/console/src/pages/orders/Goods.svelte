<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney, formatQuantity } from "$lib/format";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import StockNow from "./StockNow.svelte";

  let { order }: { order: Schemas["Order"] } = $props();
  const states = ["waiting", "backordered", "failed", "cancelled", "expired", "shipped", "returned"] as const;
  const describeUnits: Record<(typeof states)[number], (quantity: string) => string> = {
    waiting: (quantity) => t("{quantity} waiting", { quantity }),
    backordered: (quantity) => t("{quantity} backordered", { quantity }),
    failed: (quantity) => t("{quantity} failed", { quantity }),
    cancelled: (quantity) => t("{quantity} cancelled", { quantity }),
    expired: (quantity) => t("{quantity} expired", { quantity }),
    shipped: (quantity) => t("{quantity} shipped", { quantity }),
    returned: (quantity) => t("{quantity} returned", { quantity }),
  };
  // Each of these asks for its stock, and an order can have thousands of lines.
  const lacking = $derived(
    session.allows("/v1/stock/{sku}") ? order.lines.filter((line) => line.failed || line.backordered).slice(0, 10) : [],
  );
</script>

<Card title={t("Order lines")}>
  <Table rows={order.lines} empty={t("The order has no lines yet.")}>
    {#snippet row(line)}
      <Cell label={t("Item")}>
        <Ref kind="item" id={line.sku} />{#if line.bundle}<p>
            <small>{t("Part of the bundle:")} <Ref kind="item" id={line.bundle.sku} /></small>
          </p>{/if}
      </Cell>
      <Cell label={t("Quantity ordered")} value={line.quantity} decimals={line.decimals} /><Cell
        label={t("Unit price")}
        numeric
        value={formatMoney(line.unit_price, order.currency)}
      />
      <Cell label={t("Now")} wide>
        <div class="inline">
          {#each line.parts as part, index (index)}<Badge
              tone="info"
              text={t("{quantity} reserved", { quantity: formatQuantity(part.quantity, line.decimals) })}
            /><Ref kind="place" id={part.location} />{/each}
          {#each states.filter((state) => line[state]) as code (code)}<Badge
              {code}
              text={describeUnits[code](formatQuantity(line[code], line.decimals))}
            />{/each}
        </div>
        {#if lacking.includes(line)}<StockNow sku={line.sku} decimals={line.decimals} />{/if}
      </Cell>
    {/snippet}
  </Table>
</Card>
