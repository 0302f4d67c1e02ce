<!-- @component What a guide may know of a customer. It keeps asking, so that it closes once they have left. -->
<script lang="ts">
  import { allowMissing, post, type Schemas } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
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

  function describeVisit({ in_store: store, since }: Schemas["GuideCard"]): string {
    if (!store || !since) return t("This is one of your own customers. They are not in the store now.");
    return t("At {store} since {time}.", { store: nameLocation(store), time: formatMoment(since) });
  }

  function describePrice({ amount, currency, from }: Schemas["GuidePrice"]): string {
    const price = formatMoney(amount, currency);
    return from ? t("From {price}", { price }) : price;
  }
</script>

{#snippet name(sku: string, reason: string, price?: Schemas["GuidePrice"])}
  <div class="name">
    <strong>{nameItem(sku)}</strong>
    {#if price}<p class="figures">{describePrice(price)}</p>{/if}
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
                {#if card.zone || card.tier || card.recipients}
                  <Card>
                    <Facts>
                      {#if card.zone}<Fact label={t("Now in the zone")}>
                          <strong class="name">{card.zone}</strong>
                        </Fact>{/if}
                      {#if card.tier}<Fact label={t("Tier")}>
                          <strong class="name">{nameCode(card.tier)}</strong>
                        </Fact>{/if}
                      {#each card.recipients ?? [] as { type, value }, index (index)}
                        <Fact label={t("Reference ({type})", { type: nameCode(type) })}>
                          <strong class="name">{value}</strong>
                        </Fact>
                      {/each}
                    </Facts>
                  </Card>
                {/if}
                {#if card.allows_advice}
                  <Card title={t("Recent interests")}>
                    {#if card.interests.length}
                      <ul class="divided">
                        {#each card.interests as { sku, reason, in_stock, elsewhere, price } (sku)}
                          <li class="inline spread">
                            {@render name(sku, reason, price)}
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
                        {#each card.suggestions as { sku, reason, price } (sku)}<li>
                            {@render name(sku, reason, price)}
                          </li>{/each}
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
