<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Contacts from "./Contacts.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) => get("/v1/agents/{id}", { id, consistency }));
</script>

<Page title={t("Agent {id}", { id })}>
  <SwitchedOff answer={answer.value} />
  {#snippet actions()}<a class="button" href={linkTo("staff", id)}>{t("Show credit and alerts")}</a>{/snippet}
  <Card>
    <Loaded from={answer}>
      {#snippet children(agent)}<Facts>
          <Fact label={t("State")}><Badge code={agent.status} /></Fact><Fact label={t("Skills")}>
            {agent.skills.join(", ") || t("General")}
          </Fact><Fact
            label={t("Busy with")}
            figure={t("{load} of {capacity}", { load: agent.load, capacity: agent.capacity })}
          /><Fact label={t("Handled")} figure={agent.handled} /><Fact
            label={t("Resolved")}
            figure={agent.resolved}
          /><Fact label={t("Led to a sale")} figure={agent.led_sales} />
        </Facts>{/snippet}
    </Loaded>
  </Card><Contacts agent={[id]} />
</Page>
