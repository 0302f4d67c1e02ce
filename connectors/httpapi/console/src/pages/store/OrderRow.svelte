<script lang="ts">
  import { t } from "$lib/translate";
  import type { Tone } from "$lib/words";
  import { sendEvent } from "$lib/write";
  import Action from "$ui/Action.svelte";
  import Badge from "$ui/Badge.svelte";
  import Goods from "./Goods.svelte";
  import { formatMoment, type Order } from "./work";

  interface Props {
    order: Order;
    store: string;
    ondone: () => Promise<void>;
    /** The goods are about to leave the store. */
    onrelease: () => void;
    onmissing: () => void;
  }
  let { order, store, ondone, onrelease, onmissing }: Props = $props();

  const states: Record<Order["state"], [string, Tone]> = {
    new: [t("To pick"), "warn"],
    picking: [t("Being picked"), "info"],
    ready: [t("Ready to collect"), "good"],
    awaited: [t("Awaiting parcel"), "neutral"],
    sent_to_store: [t("Parcel in transit"), "neutral"],
    held: [t("On hold"), "neutral"],
  };
  const [stateName, tone] = $derived(states[order.state]);
  const isLate = $derived(order.due !== undefined && Date.parse(order.due) < Date.now());

  function describeDeadline(due: string): string {
    const time = formatMoment(due);
    const deadlines: Record<string, string> = {
      accept: t("Start by {time}", { time }),
      ready: t("Ready by {time}", { time }),
      ship: t("Ship by {time}", { time }),
      collect: t("To be collected by {time}", { time }),
    };
    return deadlines[order.step ?? ""] ?? t("Promised by {time}", { time });
  }

  async function startPicking() {
    const number = order.order;
    await sendEvent({ type: "order.picking", order: number, location: store });
    await ondone();
    return t("You are picking order {order}.", { order: number });
  }

  async function markReady() {
    const number = order.order;
    await sendEvent({ type: "order.ready", order: number, location: store });
    await ondone();
    return t("Order {order} is ready to be collected.", { order: number });
  }
</script>

<div>
  <div class="inline spread">
    <h3>{order.order}</h3>
    <Badge text={stateName} {tone} />
  </div>
  <div class="inline">
    <small>{order.pickup ? t("Pickup") : t("Parcel")}</small>
    {#if order.due}<small aria-hidden="true">·</small>
      <small class={{ isLate }}>{describeDeadline(order.due)}</small>{/if}
    {#if isLate}<Badge tone="bad" text={t("Late")} />{/if}
  </div>
</div>
<Goods lines={order.lines} />
{#if order.state !== "held"}
  <div class="buttons">
    {#if order.state === "new"}<Action run={startPicking}>{t("Start picking")}</Action>{/if}
    {#if !order.pickup}
      <button class={{ primary: order.state !== "new" }} onclick={onrelease}>{t("Ship")}</button>
    {:else if order.state === "ready"}
      <button class="primary" onclick={onrelease}>{t("Hand over")}</button>
    {:else if order.state !== "awaited"}
      <Action run={markReady}>{t("Mark ready")}</Action>
    {/if}
    <button onclick={onmissing}>{t("Can’t find")}</button>
  </div>
{/if}

<style>
  .isLate {
    color: var(--bad);
    font-weight: 550;
  }
</style>
