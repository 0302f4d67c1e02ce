<script lang="ts">
  import { get } from "$lib/api";
  import { formatQuantity, formatSentence } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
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
  const describeStock = (place?: string) =>
    place ? t("In stock at {place}", { place: nameLocation(place) }) : t("In stock at any location");
</script>

<Card title={t("Recommended")} about={answer.value && describeStock(answer.value.location)}>
  <Loaded from={answer}>
    {#snippet children({ items, opted_out })}
      <ol class="divided">
        {#if opted_out}<li class="muted">
            {t("The customer has opted out, so these are only the shop’s bestsellers.")}
          </li>{/if}
        {#each items as item (item.sku)}<li>
            <div class="inline spread">
              <div class="inline">
                <Ref kind="item" id={item.sku} />{#if item.new}<Badge tone="info" text={t("New to customer")} />{/if}
              </div>
              <small>{t("{quantity} available", { quantity: formatQuantity(item.stock, item.decimals) })}</small>
            </div>
            <p class="muted">{formatSentence(item.message)}</p>
          </li>{:else}<li class="muted">{t("Nothing to recommend now.")}</li>{/each}
      </ol>
    {/snippet}
  </Loaded>
</Card>
