<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Candidates from "./Candidates.svelte";
  import Deliveries from "./Deliveries.svelte";
  import Goods from "./Goods.svelte";
  import OrderActions from "./OrderActions.svelte";
  import OrderFacts from "./OrderFacts.svelte";
  import OrderLife from "./OrderLife.svelte";
  import OrderStatus from "./OrderStatus.svelte";
  import Parcels from "./Parcels.svelte";
  import Verdict from "./Verdict.svelte";
  import WhyThisPlace from "./WhyThisPlace.svelte";
  import { hasOpenUnits } from "./serving";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) => get("/v1/orders/{order}", { order: id, consistency }));
  const decisions = $derived(answer.value?.decisions.toSorted((a, b) => a.attempt - b.attempt) ?? []);
  const shown = $derived(route.query.decision ?? decisions.at(-1)?.id);
  const explanation = new Poll(
    async () =>
      shown && session.allows("/v1/decisions/{id}")
        ? get("/v1/decisions/{id}", { id: shown }).catch(allowMissing)
        : null,
    { everyMs: 0 },
  );
</script>

<Page title={t("Order {id}", { id })}>
  {#snippet actions()}{#if answer.value}<OrderActions order={answer.value} ondone={answer.refresh} />{/if}{/snippet}
  <Loaded from={answer}>
    {#snippet children(order)}
      <OrderStatus {order} />
      <!-- Why units were lacking is no news once they are shipped or cancelled. -->
      {#if explanation.value && (hasOpenUnits(order) || route.query.decision)}
        <Verdict explanation={explanation.value} />
      {/if}
      <div class="with-aside">
        <div class="stack">
          <Goods {order} />
          <Parcels {order} />
          <Loaded from={explanation}>
            {#snippet children(found)}{#if found}<WhyThisPlace explanation={found} /><Candidates
                  explanation={found}
                  {order}
                />{:else}<Card title={t("Why this location")}>
                  <Empty
                    text={t(
                      "There is no explanation. The order is still being decided, or was decided more than 7 days ago.",
                    )}
                  />
                </Card>{/if}{/snippet}
          </Loaded>
        </div>
        <div class="stack">
          <OrderFacts {order} />
          <OrderLife {order} {shown} /><Deliveries deliveries={explanation.value?.decision.deliveries} />
        </div>
      </div>{/snippet}
  </Loaded>
</Page>
