<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Moment from "$ui/Moment.svelte";
  import Ref from "$ui/Ref.svelte";

  let { entries }: { entries: Schemas["Customer"]["timeline"] } = $props();
  const references = [
    ["order", t("Order")],
    ["receipt", t("Receipt")],
    ["staff", t("Employee")],
    ["campaign", t("Campaign")],
  ] as const;
</script>

<Card title={t("Timeline")} about={t("All channels, the newest first.")}>
  <ol class="padded">
    {#each entries as entry, index (index)}
      {const skus = $derived([entry.sku, ...entry.items.map((item) => item.sku)].filter(Boolean))}
      <Moment title={nameCode(entry.kind)} at={entry.time} tone={entry.order || entry.receipt ? "good" : "info"}>
        {#if entry.channel}<Badge code={entry.channel} />{/if}{#if skus.length}<Ref
            kind="item"
            id={skus}
          />{/if}{#if entry.query}<span>“{entry.query}”</span>{/if}
        {#if Number(entry.amount)}<span>{formatMoney(entry.amount, entry.currency)}</span>{/if}
        {#if entry.location}<small>{t("Location")} <Ref kind="place" id={entry.location} /></small>{/if}
        {#if entry.zone}<small>{t("Zone")} {entry.zone}</small>{/if}
        {#each references as [kind, label] (kind)}
          {#if entry[kind]}<small>{label} <Ref {kind} id={entry[kind]} /></small>{/if}
        {/each}
      </Moment>{:else}<li class="muted">{t("This customer has no activity yet.")}</li>{/each}
  </ol>
</Card>
