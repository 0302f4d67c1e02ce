<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Moment from "$ui/Moment.svelte";
  import Ref from "$ui/Ref.svelte";

  let { entries }: { entries: Schemas["Customer"]["timeline"] } = $props();
</script>

<Card title="Timeline" about="All channels, the newest first.">
  <ol class="padded">
    {#each entries as entry, index (index)}
      {const skus = $derived([entry.sku, ...entry.items.map((item) => item.sku)].filter(Boolean))}
      <Moment title={nameCode(entry.kind)} at={entry.time} tone={entry.order || entry.receipt ? "good" : "info"}>
        {#if entry.channel}<Badge code={entry.channel} />{/if}{#if skus.length}<Ref
            kind="item"
            id={skus}
          />{/if}{#if entry.zone}<span>{entry.zone}</span>{/if}{#if entry.query}<span>“{entry.query}”</span>{/if}
        {#if entry.location}at <Ref kind="place" id={entry.location} />{/if}
        {#each ["order", "receipt", "staff", "campaign"] as const as kind (kind)}{#if entry[kind]}<span>
              {kind === "staff" ? "with" : kind}
            </span>
            <Ref {kind} id={entry[kind]} />{/if}{/each}
        {#if Number(entry.amount)}<span>{formatMoney(entry.amount, entry.currency)}</span>{/if}
      </Moment>{:else}<li class="muted">This customer has done nothing yet.</li>{/each}
  </ol>
</Card>
