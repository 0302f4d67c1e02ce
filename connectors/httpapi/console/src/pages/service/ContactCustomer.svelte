<!-- @component What an agent may know of a contact's customer. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { nameLocation } from "$lib/names";
  import { findLink } from "$lib/references";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Moment from "$ui/Moment.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import { nameItem } from "../store/work";

  let { customer }: { customer: Schemas["ContactCustomer"] } = $props();
  const profileLink = $derived(findLink("customer", customer.customer));

  function describeFact({ goods, order, case: name, location, reason }: Schemas["ContactFact"]): string {
    const parts = [
      ...goods.map(({ sku }) => nameItem(sku)),
      ...(reason?.split(":") ?? []).map((code) => nameCode(code.trim())), // a kind may come before the reason
      order && t("Order {id}", { id: order }),
      name && t("Case {id}", { id: name }),
      location && nameLocation(location),
    ];
    return parts.filter(Boolean).join(" · ");
  }
</script>

<div class="halves">
  <div class="stack">
    <Card title={t("Customer")}>
      {#snippet actions()}{#if profileLink}<a href={profileLink}>{t("Open profile")}</a>{/if}{/snippet}
      <Facts>
        <Fact label={t("Tier")} figure={nameCode(customer.tier ?? "none")} />
        <Fact label={t("Purchases")} figure={customer.purchases} />
        <Fact label={t("Open cases")} figure={customer.cases.length}><small>{customer.cases.join(", ")}</small></Fact>
      </Facts>
    </Card>
    <Card title={t("Recent orders")}>
      {#if customer.orders.length}
        <ul class="divided">
          {#each customer.orders as { order, receipt, time, goods, amount, currency }, index (index)}
            <li>
              <div class="inline spread">
                <strong><Ref kind={order ? "order" : "receipt"} id={order ?? receipt ?? ""} /></strong>
                {#if amount}<span class="figures">{formatMoney(amount, currency)}</span>{/if}
              </div>
              {#each goods as { sku }, line (line)}<p>{nameItem(sku)}</p>{/each}
              <small><Time at={time} /></small>
            </li>
          {/each}
        </ul>
      {:else}<Empty text={t("No recent purchases.")} />{/if}
    </Card>
  </div>
  <Card title={t("Timeline")} about={t("The customer’s recent activity, newest first.")}>
    <ol class="padded">
      {#each customer.timeline as fact, index (index)}
        <Moment title={nameCode(fact.kind)} at={fact.time} tone={fact.amount ? "good" : "info"}>
          {#if fact.channel}<Badge code={fact.channel} />{/if}
          <span>{describeFact(fact)}</span>
        </Moment>
      {/each}
    </ol>
  </Card>
</div>
