<script lang="ts">
  import { get, type Answer } from "$lib/api";
  import { nameStaff } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { findLink } from "$lib/references";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import AgentFacts from "./AgentFacts.svelte";
  import Contacts from "./Contacts.svelte";
  import StatusDialog from "./StatusDialog.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) => get("/v1/agents/{id}", { id, consistency }));
  const staffLink = $derived(findLink("staff", id));
  let edited = $state.raw<Answer<"/v1/agents/{id}">>();
</script>

<Page title={t("Agent {id}", { id: nameStaff(id) })} about={nameStaff(id) === id ? undefined : id}>
  {#snippet actions()}
    {#if staffLink}<a class="button" href={staffLink}>{t("Show sales and alerts")}</a>{/if}
    {#if answer.value && session.hasRole("supervisor")}
      <button class="primary" onclick={() => (edited = answer.value)}>{t("Change status")}</button>
    {/if}
  {/snippet}
  <SwitchedOff answer={answer.value} />
  <Card>
    <Loaded from={answer}>{#snippet children(agent)}<AgentFacts {agent} />{/snippet}</Loaded>
  </Card>
  <Contacts agent={[id]} />
</Page>
{#if edited}<StatusDialog agent={edited} ondone={answer.refresh} onclose={() => (edited = undefined)} />{/if}
