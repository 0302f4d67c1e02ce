<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { nameStaff } from "$lib/names";
  import { Poll } from "$lib/poll.svelte";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Acknowledge from "../alerts/Acknowledge.svelte";
  import OutcomeDialog from "./OutcomeDialog.svelte";
  import WorkList from "./WorkList.svelte";
  import { describeAlert, describeSupply } from "./sentences";
  import { formatMoment, type Alert } from "./work";

  let { store }: { store: string } = $props();
  let limit = $state(4);
  let answering = $state.raw<Alert>();
  const alerts = new Poll((consistency) => get("/v1/guide/alerts", { location: store, limit, consistency }), {
    personal: true,
  });

  function describeHelper({ state, staff }: Alert): string {
    if (state !== "acknowledged") return "";
    if (!staff) return t("Somebody is on it");
    return staff === session.caller?.staff ? t("You are on it") : t("{staff} is on it", { staff: nameStaff(staff) });
  }
</script>

<Card title={t("Alerts")}>
  <WorkList from={alerts} key={(alert) => alert.id} bind:limit empty={t("Nothing needs your attention now.")}>
    {#snippet row(alert)}
      {const supply = $derived(describeSupply(alert))}
      {const helper = $derived(describeHelper(alert))}
      <p class={{ urgent: alert.customer }}>{describeAlert(alert)}</p>
      <div class="inline">
        <small><time class="figures" datetime={alert.time}>{formatMoment(alert.time)}</time></small>
        {#if alert.in_stock}<Badge tone="good" text={supply} />{:else if supply}<small>{supply}</small>{/if}
        {#if helper}<Badge tone="info" text={helper} />{/if}
      </div>
      <div class="buttons">
        {#if alert.customer}<a class="button primary" href={linkTo("store", alert.customer)}>{t("Open card")}</a>{/if}
        {#if alert.state === "open" && (alert.customer || alert.about !== "customer")}
          <Acknowledge alert={alert.id} ondone={alerts.refresh} />
        {:else}
          <button onclick={() => (answering = alert)}>{t("Record outcome")}</button>
        {/if}
      </div>
    {/snippet}
  </WorkList>
</Card>
{#if answering}
  <OutcomeDialog alert={answering} ondone={alerts.refresh} onclose={() => (answering = undefined)} />
{/if}

<style>
  .urgent {
    font-weight: 550;
  }
</style>
