<script lang="ts">
  import { get } from "$lib/api";
  import { formatDuration } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import SwitchedOff from "$ui/SwitchedOff.svelte";
  import Table from "$ui/Table.svelte";
  import Tabs from "$ui/Tabs.svelte";
  import Contacts from "./Contacts.svelte";

  const answer = new Poll((consistency) => get("/v1/service", { from: route.query.agents, consistency }));
</script>

<Page title="Service" about="Who is waiting for help, and who is free to give it.">
  <SwitchedOff answer={answer.value} />
  <Loaded from={answer}>
    {#snippet children(service)}
      <Card>
        <Facts>
          <Fact label="Waiting" figure={service.waiting} /><Fact label="With an agent" figure={service.load} /><Fact
            label="Resolved by agents"
            figure={service.resolved}
          /><Fact label="Resolved by the robot" figure={service.robot_resolved} /><Fact
            label="Led to a sale"
            figure={service.led_sales}
          /><Fact label="Not served" figure={service.unserved} />
        </Facts>
      </Card>
      <div class="halves">
        <Card title="Queues">
          <Table rows={service.groups} empty="There are no queues. The service policy declares them.">
            {#snippet row(queue)}<Cell label="Skill" wide value={queue.skill || "General"} /><Cell
                label="Waiting"
                value={queue.waiting}
              /><Cell
                label="Longest wait"
                numeric
                value={queue.waiting ? formatDuration(queue.longest_wait_us) : ""}
              /><Cell label="Agents" value={queue.available} />{/snippet}
          </Table>
        </Card>
        <Card title="Agents">
          {#snippet actions()}{#if service.next}<a href={route.linkWith({ agents: service.next })}>
                More agents
              </a>{/if}{/snippet}
          <Table rows={service.agents} empty="Agents appear here when they report for work.">
            {#snippet row(agent)}<Cell label="Agent" wide><Ref kind="agent" id={agent.agent} /></Cell><Cell
                label="State"
              >
                <Badge code={agent.status} />
              </Cell><Cell label="Busy with" numeric value="{agent.load} of {agent.capacity}" /><Cell
                label="Resolved"
                value={agent.resolved}
              />{/snippet}
          </Table>
        </Card>
      </div>{/snippet}
  </Loaded>
  <Tabs name="state" codes={["", "waiting", "robot", "assigned", "resolved", "unresolved"]} /><Contacts />
</Page>
