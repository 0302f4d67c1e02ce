<script lang="ts">
  import type { Answer } from "$lib/api";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";

  let { agent }: { agent: Answer<"/v1/agents/{id}"> | Answer<"/v1/service/work"> } = $props();
</script>

<Facts>
  <Fact label={t("State")}>
    <Badge code={agent.status} />
    {#if agent.suspended && agent.status === "away"}<Badge code="suspended" />{/if}
  </Fact>
  <Fact label={t("Skills")}>{agent.skills.join(", ") || t("General")}</Fact>
  <Fact
    label={t("Active contacts")}
    figure={agent.capacity ? t("{load} of {capacity}", { load: agent.load, capacity: agent.capacity }) : 0}
  />
  <Fact label={t("Handled")} figure={agent.handled} />
  <Fact label={t("Resolved")} figure={agent.resolved} />
  <Fact label={t("Led to a sale")} figure={agent.led_sales} />
</Facts>
