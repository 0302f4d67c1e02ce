<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import PeriodFilter from "$ui/PeriodFilter.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  let { agent, id }: { agent?: string[]; id?: string } = $props();
  const contacts = new Poll((consistency) =>
    get("/v1/contacts", {
      ...route.paging,
      ...route.period,
      contact: id ? [id] : [],
      agent,
      state: route.filter("state"),
      consistency,
    }),
  );
</script>

{#if !id}<div class="fields"><PeriodFilter /></div>{/if}
<Card title={t("Contacts")}>
  <List from={contacts} empty={t("No contact matches. Contacts appear when customers ask for service.")}>
    {#snippet row(contact)}
      <Cell label={t("Contact")}>
        <Ref
          kind="contact"
          id={contact.contact}
          query={contact.source ? `?source=${encodeURIComponent(contact.source)}` : ""}
        />
      </Cell><Cell label={t("State")}>
        <Badge code={contact.state} />
      </Cell><Cell label={t("Since")}><Time at={contact.time} /></Cell><Cell label={t("Agent")}>
        <Ref kind="agent" id={contact.agent} />
      </Cell><Cell label={t("Type")} value={nameCode(contact.kind)} /><Cell label={t("Order")}>
        <Ref kind="order" id={contact.order} />
      </Cell>{/snippet}
  </List>
</Card>
