<script lang="ts">
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Loaded from "$ui/Loaded.svelte";
  import Choice from "./Choice.svelte";
  import Choices from "./Choices.svelte";
  import Condition from "./Condition.svelte";
  import type { Edit } from "./edit.svelte";
  import EditDialog from "./EditDialog.svelte";
  import Field from "./Field.svelte";
  import { hours, percent } from "./notations";
  import type { Rule } from "./policies";

  let { edit, onclose }: { edit: Edit<Rule>; onclose: () => void } = $props();
  const vocabulary = new Poll(() => get("/v1/condition-terms"), { everyMs: 0 });
  const terms = $derived(vocabulary.value);
  const draft = $derived(edit.draft);
  // A rule that escalates needs somebody who has a superior.
  const addressees = $derived(draft.escalation.length ? ["guide", "agent"] : ["customer", "guide", "agent"]);
  const items = {
    trigger: t("The trigger’s item"),
    interests: t("Customer’s interests"),
    new: t("Something new"),
    exchange: t("A replacement"),
  };

  function nameDelay({ restocked, warranty }: Rule): string {
    if (restocked) return t("Hours to wait for stock");
    return warranty ? t("Hours before the warranty ends") : t("Delay in hours");
  }
</script>

<EditDialog
  {edit}
  {onclose}
  title={t("New rule")}
  consequence={t("The rule makes no further offers. Existing offers stay valid.")}
>
  <div class="fields">
    {#if edit.isNew}<label>
        {t("Name")}
        <input required bind:value={draft.rule} />
      </label>{/if}
    <label>
      {nameCode("action")}
      <input required bind:value={draft.action} />
    </label>
  </div>
  <Choices label={t("Triggers")} codes={terms?.triggers} bind:value={draft.on} />
  <Loaded from={vocabulary}>
    {#snippet children({ variables })}
      <Condition label={t("Condition")} use="rule" variables={variables.rule ?? []} bind:value={draft.when} />
    {/snippet}
  </Loaded>
  <label>
    {t("Message")}
    <input bind:value={draft.say} />
  </label>
  <div class="fields">
    <Choice label={t("Recipient")} codes={addressees} bind:value={draft.to} />
    <Choice
      label={t("Once for each")}
      codes={["trigger", "visit", "item", "order", "case", "customer"]}
      bind:value={draft.once}
    />
    <Field label={t("Valid for, in hours")} notation={hours} required max={7 * 24} bind:value={draft.valid_us} />
  </div>
  <!-- The browser can't point at an invalid field while that is folded away. -->
  <details oninvalidcapture={(event) => (event.currentTarget.open = true)}>
    <summary>{t("Items, timing and priority")}</summary>
    <div class="stack">
      <div class="fields">
        <Choice
          label={t("Items to offer")}
          codes={Object.keys(items)}
          names={items}
          unset={t("Nothing")}
          bind:value={draft.about}
        />
        <Field label={nameDelay(draft)} notation={hours} max={400 * 24} bind:value={draft.after_us} />
        <Field label={t("Repeat after, in hours")} notation={hours} max={31 * 24} bind:value={draft.again_us} />
      </div>
      {#if terms && (draft.about || draft.suits)}<Condition
          label={t("Item condition")}
          use="item"
          variables={terms.variables.item ?? []}
          bind:value={draft.suits}
        />{/if}
      <div class="fields">
        <Field label={t("Expected uptake, %")} notation={percent} bind:value={draft.propensity} />
        <Field label={t("Context relevance, %")} notation={percent} bind:value={draft.context} />
        <Field label={t("Effect on the customer, %")} notation={percent} bind:value={draft.lever} />
      </div>
    </div>
  </details>
</EditDialog>

<style>
  .stack {
    margin-top: 12px;
  }
</style>
