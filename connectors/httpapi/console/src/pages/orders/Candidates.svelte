<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatQuantity } from "$lib/format";
  import { describeHolding } from "$lib/position";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import { explainReason } from "./reasons";

  let { explanation, order }: { explanation: Schemas["Decision"]; order: Schemas["Order"] } = $props();
  const rows = $derived(
    explanation.lines.flatMap(({ sku, candidates }) => {
      const decimals = order.lines.find((line) => line.sku === sku)?.decimals;
      return candidates.map((candidate) => ({ ...candidate, sku, decimals }));
    }),
  );
</script>

<Card title={t("Stock at decision time")}>
  <Table {rows} empty={t("No location had these items. Record a delivery or a stock count.")}>
    {#snippet row({ decimals, ...stock })}
      <Cell label={t("Item")}><Ref kind="item" id={stock.sku} /></Cell><Cell label={t("Location")}>
        <Ref kind="place" id={stock.location} />
      </Cell><Cell label={t("Available")} value={stock.atp} {decimals} />
      <Cell label={t("Result")} wide>
        {#if stock.taken}<Badge
            tone="good"
            text={t("{quantity} allocated", { quantity: formatQuantity(stock.taken, decimals) })}
          />{:else}<span class="muted">
            {explainReason(
              stock.why === "short" ? describeHolding(stock, decimals) : stock.why,
              explanation.decision.cost.currency,
            )}
          </span>{/if}
      </Cell>{/snippet}
  </Table>
</Card>
