<!-- @component What a guide may know of a customer. It keeps asking, so that it closes once they have left. -->
<script lang="ts">
  import { allowMissing, post, type Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import ChooseStore from "./ChooseStore.svelte";
  import Consents from "./Consents.svelte";
  import Touch from "./Touch.svelte";
  import { chosen } from "./chosen.svelte";
  import { formatMoment, formatPlaces, nameItem } from "./work";

  let { id }: { id: string } = $props();
  const answer = new Poll(
    async () => {
      const body = { type: "customer", value: id, location: chosen.store };
      return body.location ? post("/v1/guide/cards", { body }).catch(allowMissing) : null;
    },
    { everyMs: 10_000, lapses: true },
  );
  const reasons: Record<string, string> = {
    in_cart: t("In their cart"),
    tried: t("Tried it on"),
    favourite: t("One of their favourites"),
    viewed: t("Looked at it"),
    bought_before: t("Bought it before"),
    bought_together: t("Often bought with items they like"),
    liked_category: t("From a category they like"),
    liked_brand: t("From a brand they like"),
    bestseller: t("Bestseller"),
  };

  function describeVisit({ in_store: store, since, zone }: Schemas["GuideCard"]): string {
    if (!store || !since) return t("This is one of your own customers. They are not in the store now.");
    const time = formatMoment(since);
    if (zone) return t("At {store} since {time}, now in the zone {zone}.", { store, time, zone });
    return t("At {store} since {time}.", { store, time });
  }
</script>

{#snippet name(sku: string, reason: string)}
  <div class="name">
    <strong>{nameItem(sku)}</strong>
    <p class="muted">{reasons[reason]}</p>
  </div>
{/snippet}

<Touch>
  <Page title={t("Customer card")} about={answer.value ? describeVisit(answer.value) : undefined}>
    {#if !chosen.store}
      <ChooseStore />
    {:else}
      <Loaded from={answer}>
        {#snippet children(card)}
          {#if card}
            <div class="with-aside">
              <div class="stack">
                {#if card.allows_advice}
                  <Card title={t("Recent interests")}>
                    {#if card.interests.length}
                      <ul class="divided">
                        {#each card.interests as { sku, reason, in_stock, elsewhere } (sku)}
                          <li class="inline spread">
                            {@render name(sku, reason)}
                            {#if in_stock}
                              <Badge tone="good" text={t("In stock here")} />
                            {:else if elsewhere.length}
                              <Badge
                                tone="warn"
                                text={t("Not here, but at {places}", { places: formatPlaces(elsewhere) })}
                              />
                            {:else}
                              <Badge tone="bad" text={t("Sold out everywhere")} />
                            {/if}
                          </li>
                        {/each}
                      </ul>
                    {:else}<Empty text={t("The customer has not viewed any items recently.")} />{/if}
                  </Card>
                  {#if card.suggestions.length}
                    <Card title={t("Recommended and in stock")}>
                      <ul class="divided">
                        {#each card.suggestions as { sku, reason } (sku)}<li>{@render name(sku, reason)}</li>{/each}
                      </ul>
                    </Card>
                  {/if}
                {:else}
                  <Notice tone="info" title={t("The customer has not consented to personalised advice.")}>
                    <p>
                      {t(
                        "Interests are shown only if the customer has consented to marketing and has not opted out of profiling or automated decisions.",
                      )}
                    </p>
                  </Notice>
                {/if}
              </div>
              <Consents {card} ondone={answer.refresh} />
            </div>
          {:else}
            <Card>
              <Empty
                text={t(
                  "This card is closed. You can open it only if the customer is in your store or is one of your own customers.",
                )}
              />
            </Card>
          {/if}
        {/snippet}
      </Loaded>
    {/if}
  </Page>
</Touch>

<style>
  .name {
    flex: 1 1 180px;
    min-width: 0;
    overflow-wrap: anywhere;
  }
</style>
