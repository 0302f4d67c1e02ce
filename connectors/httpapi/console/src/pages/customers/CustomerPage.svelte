<script lang="ts">
  import { get, type Schemas } from "$lib/api";
  import { formatShare } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { shortenId } from "$lib/references";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import RelatedLinks from "$ui/RelatedLinks.svelte";
  import Identity from "./Identity.svelte";
  import NextActions from "./NextActions.svelte";
  import Recommendations from "./Recommendations.svelte";
  import Timeline from "./Timeline.svelte";
  import Worth from "./Worth.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(
    (consistency) => get("/v1/customers/{type}/{value}", { type: "customer", value: id, consistency }),
    { personal: true },
  );

  function describeConsent({ purpose, medium, brand, granted }: Schemas["Customer"]["consents"][number]) {
    const scope = [nameCode(purpose), nameCode(medium), brand].filter(Boolean).join(" · ");
    return granted ? t("{scope}: yes", { scope }) : t("{scope}: no", { scope });
  }
</script>

<Page title={t("Customer {id}", { id: shortenId(id) })}>
  {#snippet actions()}<RelatedLinks query={{ customer: id }} />{/snippet}<Loaded from={answer}>
    {#snippet children(customer)}
      <Card>
        <Facts>
          <Fact label={t("Tier")} figure={nameCode(customer.value.tier || "none")} /><Fact
            label={t("Lifecycle phase")}
            figure={nameCode(customer.value.stage || "none")}
          /><Fact label={t("Purchases")} figure={customer.purchases} /><Fact
            label={t("Chance to buy in 30 days")}
            figure={customer.purchases ? formatShare(customer.purchase_chance) : "–"}
          />
        </Facts>
        <Facts>
          <Fact label={t("Now at")}>
            <Ref kind="place" id={customer.presence?.location ?? ""} />
          </Fact><Fact label={t("Segments")}>{customer.segments.map(nameCode).join(", ") || "–"}</Fact>
          {#if customer.held_out?.length}<Fact label={t("Hold-out groups")}>{customer.held_out.join(", ")}</Fact>{/if}
          <Fact label={t("Interested in")}>
            {#each customer.interests.slice(0, 3) as { sku }, index (index)}<div>
                <Ref kind="item" id={sku} />
              </div>{:else}<span class="muted">–</span>{/each}
          </Fact>
          <Fact label={t("Consent")}>
            {#each customer.consents as consent, index (index)}<Badge
                tone={consent.granted ? "good" : "bad"}
                text={describeConsent(consent)}
              />{:else}{t("None given")}{/each}
          </Fact>
        </Facts>
      </Card>
      <div class="halves">
        <div class="stack">
          <NextActions
            ranked={customer.next.ranked}
          />{#if session.allows("/v1/customers/{type}/{value}/recommendations")}<Recommendations {id} />{/if}<Worth
            value={customer.value}
          /><Identity {customer} />
        </div>
        <div><Timeline entries={customer.timeline} /></div>
      </div>{/snippet}
  </Loaded>
</Page>
