<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import VerifiedAuthor from "$ui/VerifiedAuthor.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Candidates from "./Candidates.svelte";
  import Deliveries from "./Deliveries.svelte";
  import Goods from "./Goods.svelte";
  import OrderActions from "./OrderActions.svelte";
  import OrderLife from "./OrderLife.svelte";
  import Parcels from "./Parcels.svelte";
  import Verdict from "./Verdict.svelte";
  import WhyThisPlace from "./WhyThisPlace.svelte";
  import { rankRisks } from "./risks";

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
  const deadlineNames: Record<string, string> = {
    accept: t("Accept by"),
    ship: t("Ship by"),
    ready: t("Ready by"),
    collect: t("Collect by"),
  };
</script>

<Page title={t("Order {id}", { id })}>
  {#snippet actions()}{#if answer.value}<OrderActions order={answer.value} ondone={answer.refresh} />{/if}{/snippet}
  <Loaded from={answer}>
    {#snippet children(order)}
      {#if order.hold}
        <Notice tone="info" title={t("This order is on hold")}>
          <p>
            {t("{author} put the order on hold: {reason}", {
              author: order.hold.author,
              reason: order.hold.reason,
            })}
          </p>
          <VerifiedAuthor author={order.hold.verified_author} />
        </Notice>
      {/if}
      {#if explanation.value}<Verdict explanation={explanation.value} />{/if}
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
          <Card title={t("Details")}>
            <Facts>
              <Fact label={t("Channel")}>{nameCode(order.origin.channel)}</Fact><Fact label={t("Ordering location")}>
                <Ref kind="place" id={order.origin.location} />
              </Fact>
              {#if order.origin.staff}<Fact label={t("Taken by")}>
                  <Ref kind="staff" id={order.origin.staff} />
                </Fact>{/if}
              {#if order.pickup}<Fact label={t("Pickup at")}><Ref kind="place" id={order.pickup.location} /></Fact><Fact
                  label={t("Collect by")}
                >
                  <Time at={order.pickup.collect_by} />
                </Fact>{:else}<Fact label={t("Destination region")}>{order.destination?.region || "–"}</Fact>{/if}
              <Fact label={t("Promised by")}><Time at={order.promised_by} /></Fact>
              {#each order.deadlines ?? [] as deadline, index (index)}
                <Fact label={deadlineNames[deadline.step] ?? nameCode(deadline.step)}>
                  <Time at={deadline.due} />
                  <p><Ref kind="place" id={deadline.location} /></p>
                </Fact>
              {/each}
              {#if order.risks?.length}<Fact label={t("At risk")}>
                  {#each rankRisks(order.risks) as { code, text } (code)}<p>{text}</p>{/each}
                </Fact>{/if}
            </Facts>
          </Card>
          <OrderLife {order} {shown} /><Deliveries deliveries={explanation.value?.decision.deliveries} />
        </div>
      </div>{/snippet}
  </Loaded>
</Page>
