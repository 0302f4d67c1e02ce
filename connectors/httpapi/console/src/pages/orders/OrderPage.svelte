<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Candidates from "./Candidates.svelte";
  import Deliveries from "./Deliveries.svelte";
  import Goods from "./Goods.svelte";
  import OrderLife from "./OrderLife.svelte";
  import Verdict from "./Verdict.svelte";
  import WhyThisPlace from "./WhyThisPlace.svelte";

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

<Page title="Order {id}">
  <Loaded from={answer}>
    {#snippet children(order)}
      {#if explanation.value}<Verdict explanation={explanation.value} />{/if}
      <div class="with-aside">
        <div class="stack">
          <Goods {order} />
          <Loaded from={explanation}>
            {#snippet children(found)}{#if found}<WhyThisPlace explanation={found} /><Candidates
                  explanation={found}
                  {order}
                />{:else}<Card title="Why this place">
                  <Empty
                    text="There is no explanation. The order is still being decided, or was decided more than 7 days ago."
                  />
                </Card>{/if}{/snippet}
          </Loaded>
        </div>
        <div class="stack">
          <Card title="Details">
            <Facts>
              <Fact label="Channel">{nameCode(order.origin.channel)}</Fact><Fact label="Ordered at">
                <Ref kind="place" id={order.origin.location} />
              </Fact>
              {#if order.origin.staff}<Fact label="Taken by"><Ref kind="staff" id={order.origin.staff} /></Fact>{/if}
              {#if order.pickup}<Fact label="Pickup at"><Ref kind="place" id={order.pickup.location} /></Fact><Fact
                  label="Collect by"
                >
                  <Time at={order.pickup.collect_by} />
                </Fact>{:else}<Fact label="Goes to region">{order.destination?.region || "–"}</Fact>{/if}
              <Fact label="Promised by"><Time at={order.promised_by} /></Fact>
              {#each order.deadlines ?? [] as deadline, index (index)}
                <Fact label="{nameCode(deadline.step)} by">
                  <Time at={deadline.due} />, at <Ref kind="place" id={deadline.location} />
                </Fact>
              {/each}
              {#if order.risks}<Fact label="At risk">{order.risks.map((risk) => nameCode(risk)).join(", ")}</Fact>{/if}
            </Facts>
          </Card>
          <OrderLife {order} {shown} /><Deliveries deliveries={explanation.value?.decision.deliveries} />
        </div>
      </div>{/snippet}
  </Loaded>
</Page>
