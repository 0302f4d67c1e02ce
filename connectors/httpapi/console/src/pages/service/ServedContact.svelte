<!-- @component A contact with its customer. It keeps asking, so that it closes once the contact has moved on. -->
<script lang="ts">
  import { linkTo } from "$lib/address";
  import { allowMissing, get, type Schemas } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { findLink } from "$lib/references";
  import { route } from "$lib/route.svelte";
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
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import ContactAlerts from "./ContactAlerts.svelte";
  import ContactCustomer from "./ContactCustomer.svelte";
  import ResolveDialog from "./ResolveDialog.svelte";
  import TransferDialog from "./TransferDialog.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(
    () => get("/v1/contacts/{contact}", { contact: id, source: route.query.source }).catch(allowMissing),
    { lapses: true },
  );
  // A dialog keeps the contact as it was seen, so that the node can tell if it has moved meanwhile.
  let transferred = $state.raw<Schemas["ContactCard"] | null>();
  let resolved = $state.raw<Schemas["ContactCard"] | null>();

  const returnToList = () => route.open(linkTo(route.section));
</script>

<Page title={t("Contact {id}", { id })}>
  {#snippet actions()}
    {#if answer.value?.expires}<button onclick={() => (transferred = answer.value)}>
        {t("Transfer contact")}
      </button>{/if}
    {#if answer.value && answer.value.state !== "resolved"}
      <button class="primary" onclick={() => (resolved = answer.value)}>{t("Resolve")}</button>
    {/if}
  {/snippet}
  <Loaded from={answer}>
    {#snippet children(card)}
      {#if card}
        {#if card.other_sources}
          <Notice tone="info" title={t("Other sources have a contact with the same id.")}>
            {#each card.other_sources as source (source)}<p><a href={route.linkWith({ source })}>{source}</a></p>{/each}
          </Notice>
        {/if}
        <ContactAlerts {card} ondone={answer.refresh} />
        <Card>
          <Facts>
            <Fact label={t("State")}><Badge code={card.state} /></Fact>
            <Fact label={t("Agent")}><Ref kind="agent" id={card.agent ?? ""} /></Fact>
            {#if card.kind}<Fact label={t("Type")}>{nameCode(card.kind)}</Fact>{/if}
            {#if card.medium}<Fact label={t("Medium")}>{nameCode(card.medium)}</Fact>{/if}
            {#if card.skill}<Fact label={t("Skill")}>{card.skill}</Fact>{/if}
            {#if card.order}
              <Fact label={t("Order")}>
                {#if card.order_access === "granted" && !findLink("order", card.order)}
                  <a href={route.linkWith({ view: "order" })}>{card.order}</a>
                {:else}<Ref kind="order" id={card.order} />{/if}
                {#if card.order_access === "unverified"}
                  <p><small>{t("Not verified as this customer’s order.")}</small></p>
                {:else if card.order_access === "unavailable"}
                  <p><small>{t("The order’s buyer can’t be checked now.")}</small></p>
                {/if}
              </Fact>
            {/if}
            {#if card.sku}<Fact label={t("Item")}><Ref kind="item" id={card.sku} /></Fact>{/if}
            {#if card.expires}<Fact label={t("Expires")}><Time at={card.expires} /></Fact>{/if}
          </Facts>
        </Card>
        {#if card.customer}
          <ContactCustomer customer={card.customer} />
        {:else}
          <Card>
            <Empty
              text={card.expires
                ? t("This contact is anonymous.")
                : t("The customer is shown only while the contact is active.")}
            />
          </Card>
        {/if}
      {:else}
        <Card><Empty text={t("This contact is unknown, has ended, or is not assigned to you.")} /></Card>
      {/if}
    {/snippet}
  </Loaded>
</Page>
{#if transferred}<TransferDialog card={transferred} ondone={returnToList} onclose={() => (transferred = null)} />{/if}
{#if resolved}<ResolveDialog card={resolved} ondone={returnToList} onclose={() => (resolved = null)} />{/if}
