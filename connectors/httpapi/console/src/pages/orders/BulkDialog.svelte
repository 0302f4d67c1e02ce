<!-- @component Applies one action to the selected orders, and shows the result of each. -->
<script lang="ts">
  import { onDestroy, untrack } from "svelte";
  import type { SvelteSet } from "svelte/reactivity";
  import { t } from "$lib/translate";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import BulkResults from "./BulkResults.svelte";
  import SuggestedInput from "./SuggestedInput.svelte";
  import { type BulkAction, BulkRun } from "./bulk.svelte";
  import { actionTexts } from "./interventions";
  import { suggestPlaces } from "./suggestions";

  interface Props {
    action: BulkAction;
    selected: SvelteSet<string>;
    ondone: () => Promise<unknown>;
    onclose: () => void;
  }
  let { action, selected, ondone, onclose }: Props = $props();
  const run = untrack(() => new BulkRun(selected));
  const count = run.orders.length;
  const titles: Record<BulkAction, string> = {
    move: t("Move {count, plural, one {# order} other {# orders}}", { count }),
    source: t("Re-source {count, plural, one {# order} other {# orders}}", { count }),
    hold: t("Hold {count, plural, one {# order} other {# orders}}", { count }),
    release: t("Release {count, plural, one {# order} other {# orders}}", { count }),
    cancel: t("Cancel {count, plural, one {# order} other {# orders}}", { count }),
  };
  let to = $state("");
  let from = $state("");
  let reason = $state("");
  let hasRun = $state(false);
  const submit = $derived(
    hasRun
      ? t("Retry {count, plural, one {# order} other {# orders}}", { count: run.remaining.length })
      : titles[action],
  );

  async function apply() {
    const wish = action === "cancel" ? action : { action, to: to.trim() || undefined, from: from.trim() || undefined };
    await run.applyToRemaining(wish, reason.trim());
    hasRun = true;
    await ondone();
    return undefined;
  }

  onDestroy(() => run.stop());
</script>

<Dialog title={titles[action]} {onclose}>
  {#if run.remaining.length}
    <Form {submit} run={apply} destructive={action === "cancel"}>
      {#if action === "cancel"}
        <p class="muted">
          {t(
            "All unshipped units are cancelled, and their stock is released for other orders. This can’t be undone here.",
          )}
        </p>
      {:else}
        <p class="muted">{actionTexts[action].about}</p>
        {#if action === "move"}
          <SuggestedInput label={t("New location")} required suggest={suggestPlaces} bind:value={to} />
        {/if}
        {#if action === "move" || action === "source"}
          <SuggestedInput
            label={t("Only units at this location (optional)")}
            suggest={suggestPlaces}
            bind:value={from}
          />
          <small>{t("Moving a pickup order can change the store where the customer must collect it.")}</small>
        {/if}
        <label>
          {t("Reason, without the customer’s name")}
          <input required maxlength="170" autocomplete="off" bind:value={reason} />
        </label>
      {/if}
      <BulkResults {run} />
      {#snippet actions()}
        {#if run.state === "idle" && (hasRun || action === "cancel")}
          <button type="button" onclick={onclose}>
            {hasRun ? t("Done") : t("Keep the orders")}
          </button>
        {/if}
      {/snippet}
    </Form>
  {:else}
    <BulkResults {run} />
    <div>
      <button class="primary" onclick={onclose} {@attach (button) => button.focus({ preventScroll: true })}>
        {t("Done")}
      </button>
    </div>
  {/if}
</Dialog>
