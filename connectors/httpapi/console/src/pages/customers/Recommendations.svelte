<script lang="ts">
  import { get } from "$lib/api";
  import { formatQuantity, formatSentence } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(
    (consistency) =>
      get("/v1/customers/{type}/{value}/recommendations", { type: "customer", value: id, limit: 5, consistency }),
    { personal: true },
  );
</script>

<Card title="Recommended" about={answer.value && `In stock at ${answer.value.location || "any place"}`}>
  <Loaded from={answer}>
    {#snippet children({ items, opted_out })}
      <ol class="divided">
        {#if opted_out}<li class="muted">The customer has opted out, so these are only the shop’s bestsellers.</li>{/if}
        {#each items as item (item.sku)}<li>
            <div class="inline spread">
              <div class="inline">
                <Ref kind="item" id={item.sku} />{#if item.new}<Badge tone="info" text="New to them" />{/if}
              </div>
              <small>{formatQuantity(item.stock, item.decimals)} free</small>
            </div>
            <p class="muted">{formatSentence(item.message)}</p>
          </li>{:else}<li class="muted">Nothing to recommend now.</li>{/each}
      </ol>
    {/snippet}
  </Loaded>
</Card>
