<!-- @component An agent's own status and contacts. -->
<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Action from "$ui/Action.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Page from "$ui/Page.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Table from "$ui/Table.svelte";
  import Time from "$ui/Time.svelte";
  import AgentFacts from "./AgentFacts.svelte";
  import { changeStatus } from "./status";

  const answer = new Poll((consistency) => get("/v1/service/work", { consistency }), { everyMs: 3000 });
  const isAway = $derived(answer.value?.status === "away");

  async function setAvailable(agent: string, available: boolean) {
    await changeStatus(agent, { available });
    await answer.refresh();
    return available
      ? t("You are taking contacts.")
      : t("You are away. Your open contacts go to other agents or back to the queue.");
  }
</script>

<Page title={t("My contacts")} about={t("The customers whom you are serving now.")}>
  {#snippet actions()}
    {#if answer.value}
      {const agent = $derived(answer.value.agent)}
      <Action run={() => setAvailable(agent, isAway)}>{isAway ? t("Take contacts") : t("Step away")}</Action>
    {/if}
  {/snippet}
  <SwitchedOff answer={answer.value} />
  <Loaded from={answer}>
    {#snippet children(work)}
      {#if work.suspended}
        <Notice tone="warn" title={t("You are assigned only customers whom you have served recently.")}>
          <p>{t("A supervisor can lift this suspension.")}</p>
        </Notice>
      {/if}
      <Card><AgentFacts agent={work} /></Card>
      <Card title={t("Contacts")}>
        <Table
          rows={work.contacts}
          key={({ contact, source }) => JSON.stringify([contact, source])}
          empty={isAway ? t("You get no contacts while you are away.") : t("Your next contact will appear here.")}
        >
          {#snippet row(each)}
            <Cell label={t("Contact")} wide>
              <a href={linkTo("inbox", each.contact, { source: each.source })}>{each.contact}</a>
            </Cell>
            <Cell label={t("Type")} value={nameCode(each.kind ?? "")} />
            <Cell label={t("Medium")} value={nameCode(each.medium ?? "")} />
            <Cell label={t("Order")} value={each.order} />
            <Cell label={t("Last message")}><Time at={each.heard} /></Cell>
            <Cell label={t("Expires")}><Time at={each.expires} /></Cell>
          {/snippet}
        </Table>
      </Card>
    {/snippet}
  </Loaded>
</Page>
