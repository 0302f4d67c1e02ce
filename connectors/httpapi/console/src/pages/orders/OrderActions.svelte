<!-- @component The buttons for what this token can do with an order as it is, and their dialogs. -->
<script lang="ts">
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import CancelDialog from "./CancelDialog.svelte";
  import InterventionDialog from "./InterventionDialog.svelte";
  import { type Action, actionTexts } from "./interventions";
  import { isUnplaced, type Order } from "./serving";

  let { order, ondone }: { order: Order; ondone: () => Promise<unknown> } = $props();
  let chosen = $state<Action | "cancel">();
  const onclose = () => (chosen = undefined);

  // A place that only serves the order may not decide about it.
  const isOpen = $derived(
    session.hasPlace(order.origin.location) &&
      order.imported !== "history" &&
      order.lines.some((line) => line.parts.length || isUnplaced(line)),
  );
  const actions: Action[] = $derived(
    session.allows("/v1/orders/{order}/interventions", "post")
      ? ["move", "source", order.hold ? "release" : "hold"]
      : [],
  );
</script>

{#if isOpen}
  {#each actions as action, index (index)}
    <button type="button" onclick={() => (chosen = action)}>{actionTexts[action].button}</button>
  {/each}
  {#if session.allowsEvent("order.cancelled")}
    <button type="button" onclick={() => (chosen = "cancel")}>{t("Cancel order")}</button>
  {/if}
{/if}
{#if chosen === "cancel"}
  <CancelDialog {order} {ondone} {onclose} />
{:else if chosen}
  <InterventionDialog {order} action={chosen} {ondone} {onclose} />
{/if}
