<script lang="ts">
  import ScanLineIcon from "@lucide/svelte/icons/scan-line";
  import Undo2Icon from "@lucide/svelte/icons/undo-2";
  import UserSearchIcon from "@lucide/svelte/icons/user-search";
  import { fetchLocationNames } from "$lib/lookups";
  import { nameLocation } from "$lib/names";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Page from "$ui/Page.svelte";
  import Credit from "../staff/Credit.svelte";
  import Alerts from "./Alerts.svelte";
  import ChooseStore from "./ChooseStore.svelte";
  import CouponDialog from "./CouponDialog.svelte";
  import FindCustomer from "./FindCustomer.svelte";
  import Orders from "./Orders.svelte";
  import ReturnDialog from "./ReturnDialog.svelte";
  import Touch from "./Touch.svelte";
  import { chosen } from "./chosen.svelte";

  let task = $state<"customer" | "return" | "coupon">();
  const onclose = () => (task = undefined);
  const store = $derived(chosen.store);
  $effect(() => fetchLocationNames(store ? [store] : []));
</script>

<Touch>
  <Page
    title={t("Store")}
    about={store ? t("Today’s work at {store}, the most urgent first.", { store: nameLocation(store) }) : undefined}
  >
    {#snippet actions()}
      {#if store && chosen.hasChoice}<button onclick={() => chosen.choose("")}>{t("Change store")}</button>{/if}
    {/snippet}
    {#if store}
      <div class="tasks">
        {#if session.allows("/v1/guide/cards", "post")}
          <button onclick={() => (task = "customer")}><UserSearchIcon size={20} />{t("Find a customer")}</button>
        {/if}
        <button onclick={() => (task = "return")}><Undo2Icon size={20} />{t("Take a return")}</button>
        {#if session.allows("/v1/redemptions", "post")}
          <button onclick={() => (task = "coupon")}><ScanLineIcon size={20} />{t("Check a coupon")}</button>
        {/if}
      </div>
      <div class="halves">
        {#if session.allows("/v1/guide/alerts")}<div><Alerts {store} /></div>{/if}
        <div class="stack">
          <Orders {store} />
          {#if session.caller?.staff && session.allows("/v1/guide/credit")}<Credit />{/if}
        </div>
      </div>
      {#if task === "customer"}<FindCustomer {store} {onclose} />{/if}
      {#if task === "return"}<ReturnDialog {store} {onclose} />{/if}
      {#if task === "coupon"}<CouponDialog {store} {onclose} />{/if}
    {:else}
      <ChooseStore />
    {/if}
  </Page>
</Touch>

<style>
  .tasks {
    display: flex;
    gap: 8px;
  }
  .tasks button {
    padding-inline: 14px;
    border-color: var(--line);
    border-radius: var(--radius);
    box-shadow: var(--shadow);
  }
  .tasks :global(svg) {
    color: var(--accent);
  }
  @media (width < 600px) {
    .tasks button {
      flex: 1;
      flex-direction: column;
      justify-content: start;
      padding: 12px 2px;
      font-size: var(--text-small);
      white-space: normal;
    }
  }
</style>
