<script lang="ts">
  import type { Answer } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Acknowledge from "./Acknowledge.svelte";

  let { from }: { from: Poll<Answer<"/v1/alerts">> } = $props();
</script>

<List {from} key={(alert) => alert.id} empty={t("No alert matches. Alerts are kept for 7 days.")}>
  {#snippet row(alert)}
    <Cell label={t("Alert")} wide>
      <Ref kind="alert" id={alert.id} text={nameCode(alert.kind)} />
      <p class="muted">{translateSentence(alert.message)}</p>
    </Cell>
    <Cell label={t("About")}>
      <Ref kind={alert.customer ? "customer" : "item"} id={alert.customer || alert.sku} />
    </Cell><Cell label={t("Location")}>
      <Ref kind="place" id={alert.location} />
    </Cell><Cell label={t("Employee")}><Ref kind="staff" id={alert.staff} /></Cell><Cell label={t("Raised")} wide>
      <Time at={alert.time} />
    </Cell>
    <Cell label={t("State")} wide numeric>
      {#if alert.state === "open"}<Acknowledge alert={alert.id} ondone={from.refresh} />{:else}<Badge
          code={alert.state}
        />{/if}
    </Cell>{/snippet}
</List>
