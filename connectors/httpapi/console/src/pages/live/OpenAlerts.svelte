<script lang="ts">
  import TriangleAlertIcon from "@lucide/svelte/icons/triangle-alert";
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import { mergeLatest } from "./feed.svelte";

  // Alerts about customers are left out, so that an open page does not fill the audit.
  const alerts = new Poll(async (consistency) => {
    const [thefts, others] = await Promise.all([
      get("/v1/alerts", { state: ["open"], about: ["stock"], kind: ["unsold_exit"], limit: 2, consistency }),
      get("/v1/alerts", { state: ["open"], about: ["stock", "store"], limit: 5, consistency }),
    ]);
    return mergeLatest([...thefts.items, ...others.items], (alert) => alert.id).slice(0, 5);
  });
</script>

<Card title={t("Open alerts")}>
  {#snippet actions()}<a href={linkTo("alerts")}>{t("Show all")}</a>{/snippet}
  <Loaded from={alerts}>
    <ul class="divided">
      {#each alerts.value ?? [] as alert (alert.id)}<li data-tone={alert.kind === "unsold_exit" ? "bad" : "warn"}>
          <TriangleAlertIcon size={16} />
          <div>
            <div class="inline spread">
              <Ref kind="alert" id={alert.id} text={nameCode(alert.kind)} />
              <Time at={alert.time} />
            </div>
            <p>
              <small>
                {#if alert.sku}<Ref kind="item" id={alert.sku} /> ·{/if}
                <Ref kind="place" id={alert.location} />
              </small>
            </p>
          </div>
        </li>{:else}<li class="muted">{t("No alert about stock or stores is open.")}</li>{/each}
    </ul>
  </Loaded>
</Card>

<style>
  li[data-tone] {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: 12px;
    color: var(--tone);
  }
</style>
