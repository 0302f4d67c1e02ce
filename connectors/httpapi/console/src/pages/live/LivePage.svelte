<script lang="ts">
  import PauseIcon from "@lucide/svelte/icons/pause";
  import PlayIcon from "@lucide/svelte/icons/play";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Page from "$ui/Page.svelte";
  import Activity from "../cluster/Activity.svelte";
  import Findings from "../cluster/Findings.svelte";
  import FailedOrders from "./FailedOrders.svelte";
  import LatestDecisions from "./LatestDecisions.svelte";
  import OpenAlerts from "./OpenAlerts.svelte";
  import OrderFlow from "./OrderFlow.svelte";
  import TodaysSales from "./TodaysSales.svelte";
  import WaitingLetters from "./WaitingLetters.svelte";
  import { Feed } from "./feed.svelte";

  const feed = new Feed();
  const seesOrders = session.allows("/v1/orders");
  const seesSales = session.allows("/v1/reports/{measure}") && session.hasRole("orders");
  let visibility = $state(document.visibilityState);
  let paused = $state(false);

  $effect(() => {
    if (seesOrders && session.allows("/v1/live") && !paused && visibility === "visible") return feed.follow();
  });
</script>

<svelte:document bind:visibilityState={visibility} />
<Page title={t("Live")} about={t("What is happening now, and what needs attention.")}>
  {#snippet actions()}{#if feed.error}<Badge
        tone="warn"
        text={t("Reconnecting: {reason}", { reason: feed.error.message })}
      />{/if}{#if seesOrders}<button onclick={() => (paused = !paused)}>
        {#if paused}<PlayIcon size={14} />{t("Resume")}{:else}<PauseIcon size={14} />{t("Pause")}{/if}
      </button>{/if}{/snippet}
  <Findings />
  {#if seesSales}<TodaysSales />{/if}
  <div class="with-aside">
    <div class="stack">
      <OrderFlow {feed} />{#if session.allows("/v1/activity")}<Activity />{/if}
    </div>
    <div class="stack attention">
      {#if seesOrders}<FailedOrders />{/if}{#if session.allows("/v1/alerts")}<OpenAlerts
        />{/if}{#if session.allows("/v1/dead-letters")}<WaitingLetters />{/if}
    </div>
  </div>
  {#if session.allows("/v1/decisions")}<LatestDecisions {feed} />{/if}
</Page>

<style>
  @media (width < 1100px) {
    .attention {
      order: -1;
    }
  }
</style>
