<!-- @component One proposal of a worklist's item. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney, formatQuantity, formatTime } from "$lib/format";
  import { t } from "$lib/translate";
  import Ref from "$ui/Ref.svelte";
  import { type Changeable, describePools, describePriceScope, isPriceChange, type Proposal } from "./proposals";
  import QuantityButton from "./QuantityButton.svelte";
  import StockNote from "./StockNote.svelte";

  interface Props {
    line: Schemas["Worklist"]["items"][number]["lines"][number] & Changeable;
    /** The same proposal in the list of all, which has the stock. */
    listed?: Proposal;
    onchoose: (proposal: Changeable) => void;
  }
  let { line, listed, onchoose }: Props = $props();
  const confidences: Record<string, string> = {
    low: t("low confidence"),
    medium: t("medium confidence"),
    high: t("high confidence"),
  };
  const scope = $derived(describePriceScope({ channels: listed?.channels ?? [], campaign: line.campaign }));
  const notes = $derived([describePools(line), scope, confidences[line.confidence]].filter(Boolean));
</script>

<p>
  {#if !isPriceChange(line)}{formatQuantity(line.quantity, line.decimals)} ×{/if}
  {#if line.sku}<Ref kind="item" id={line.sku} />{:else}“{line.query}”{/if}
  {#if Number(line.suggested)}
    {t("from {price} to {suggested}", {
      price: formatMoney(line.price, line.currency),
      suggested: formatMoney(line.suggested, line.currency),
    })}
  {/if}
  {#if notes.length}<small>· {notes.join(" · ")}</small>{/if}
  <QuantityButton proposal={line} {onchoose} />
  {#if listed?.stock}<StockNote stock={listed.stock} decimals={line.decimals} />{/if}
  {#if listed?.from_stock}<StockNote stock={listed.from_stock} decimals={line.decimals} isSender />{/if}
  {#if listed?.stock?.reviewed}<small>
      {t("Stock as of {time}", { time: formatTime(listed.stock.reviewed) })}
    </small>{/if}
</p>
