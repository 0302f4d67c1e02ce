<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { findCustomerId } from "$lib/lookups";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { reportOutcome } from "$lib/toast.svelte";
  import { t } from "$lib/translate";
  import { nameCode, identifierTypes } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Page from "$ui/Page.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import Ref from "$ui/Ref.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import Time from "$ui/Time.svelte";

  const customers = new Poll(
    (consistency) =>
      get("/v1/customers", { ...route.paging, ...route.period, stage: route.filter("stage"), consistency }),
    { personal: true },
  );
  let type = $state("loyalty");
  let value = $state("");

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    void reportOutcome(async () => {
      route.open(linkTo("customers", await findCustomerId(type, value.trim())));
      return "";
    });
  }
</script>

<Page
  title={t("Customers")}
  about={t("Names are not stored. Find a customer by an identifier, such as a loyalty number.")}
>
  <form class="fields" {onsubmit}>
    <label>
      {t("Type")}
      <select bind:value={type}>
        {#each identifierTypes as code (code)}<option value={code}>{nameCode(code)}</option>{/each}
      </select>
    </label>
    <label>
      {t("Number or address")}
      <input required autocomplete="off" bind:value />
    </label>
    <button class="primary">{t("Find the customer")}</button>
  </form>
  <Tabs name="stage" codes={["", "aware", "interested", "purchased", "loyal"]} />
  <div class="fields"><PeriodFilter label={t("First seen from")} /></div>
  <Card>
    <List
      from={customers}
      key={(item) => item.customer}
      empty={t("No customer matches. Customers appear with their first click, visit or order.")}
    >
      {#snippet row(item)}<Cell label={t("Customer")} wide><Ref kind="customer" id={item.customer} /></Cell><Cell
          label={t("Lifecycle phase")}
        >
          <Badge code={item.stage || "none"} />
        </Cell><Cell label={t("Tier")} value={nameCode(item.tier)} /><Cell
          label={t("Strategy")}
          value={nameCode(item.strategy)}
        /><Cell label={t("First seen")}><Time at={item.first_seen} /></Cell><Cell
          label={t("Identifiers")}
          value={item.identifiers}
        />{/snippet}
    </List>
  </Card>
</Page>
