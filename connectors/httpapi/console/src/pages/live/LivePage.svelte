<script lang="ts">
  import PauseIcon from "@lucide/svelte/icons/pause";
  import PlayIcon from "@lucide/svelte/icons/play";
  import { session } from "$lib/session.svelte";
  import Badge from "$ui/Badge.svelte";
  import Page from "$ui/Page.svelte";
  import Activity from "../cluster/Activity.svelte";
  import Findings from "../cluster/Findings.svelte";
  import FailedOrders from "./FailedOrders.svelte";
  import LatestDecisions from "./LatestDecisions.svelte";
  import OpenAlerts from "./OpenAlerts.svelte";
  import OrderFlow from "./OrderFlow.svelte";
  import WaitingLetters from "./WaitingLetters.svelte";
  import { Feed } from "./feed.svelte";

  const feed = new Feed();
  const seesOrders = session.allows("/v1/orders");
  let visibility = $state(document.visibilityState);
  let paused = $state(false);

  $effect(() => {
    if (seesOrders && session.allows("/v1/live") && !paused && visibility === "visible") return feed.follow();
  });
</script>

<svelte:document bind:visibilityState={visibility} />
<Page title="Live" about="What is happening now, and what needs attention.">
  {#snippet actions()}{#if feed.error}<Badge
        tone="warn"
        text="Reconnecting: {feed.error.message}"
      />{/if}{#if seesOrders}<button onclick={() => (paused = !paused)}>
        {#if paused}<PlayIcon size={14} />Resume{:else}<PauseIcon size={14} />Pause{/if}
      </button>{/if}{/snippet}
  <Findings />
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
