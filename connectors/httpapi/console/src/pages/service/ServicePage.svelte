<script lang="ts">
  import { get } from "$lib/api";
  import { formatDuration } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Filter from "$ui/Filter.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Pager from "$ui/Pager.svelte";
  import Ref from "$ui/Ref.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Table from "$ui/Table.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import Contacts from "./Contacts.svelte";

  const answer = new Poll((consistency) => get("/v1/service", { from: route.query.agents, limit: 10, consistency }), {
    lingers: true,
    lapses: true,
  });
</script>

<Page title={t("Service")} about={t("Waiting contacts and available agents.")}>
  {#snippet actions()}<Filter name="agents" label={t("Go to agent")} unset={t("Beginning of an id")} />{/snippet}
  <SwitchedOff answer={answer.value} />
  <Loaded from={answer}>
    {#snippet children(service)}
      <Card>
        <Facts>
          <Fact label={t("Waiting")} figure={service.waiting} /><Fact
            label={t("With an agent")}
            figure={service.load}
          /><Fact label={t("Resolved by agents")} figure={service.resolved} /><Fact
            label={t("Resolved by the bot")}
            figure={service.robot_resolved}
          /><Fact label={t("Led to a sale")} figure={service.led_sales} /><Fact
            label={t("Ended unanswered")}
            figure={service.unserved}
          />
        </Facts>
      </Card>
      <div class="halves">
        <Card title={t("Queues")}>
          <Table rows={service.groups} empty={t("There are no queues. Define them in the service policy.")}>
            {#snippet row(queue)}<Cell label={t("Skill")} wide value={queue.skill || t("General")} /><Cell
                label={t("Waiting")}
                value={queue.waiting}
              /><Cell
                label={t("Longest wait")}
                numeric
                value={queue.waiting ? formatDuration(queue.longest_wait_us) : ""}
              /><Cell label={t("Agents")} value={queue.available} />{/snippet}
          </Table>
        </Card>
        <Card title={t("Agents")}>
          <Table
            rows={service.agents}
            key={(agent) => agent.agent}
            empty={t("Agents appear here after their first status update.")}
          >
            {#snippet row(agent)}<Cell label={t("Agent")} wide><Ref kind="agent" id={agent.agent} /></Cell><Cell
                label={t("State")}
              >
                <Badge code={agent.status} />
              </Cell><Cell
                label={t("Active contacts")}
                numeric
                value={t("{load} of {capacity}", { load: agent.load, capacity: agent.capacity })}
              /><Cell label={t("Resolved")} value={agent.resolved} />{/snippet}
          </Table>
          <Pager name="agents" next={service.next} />
        </Card>
      </div>{/snippet}
  </Loaded>
  <Tabs name="state" codes={["", "waiting", "robot", "assigned", "resolved", "unresolved"]} /><Contacts />
</Page>
