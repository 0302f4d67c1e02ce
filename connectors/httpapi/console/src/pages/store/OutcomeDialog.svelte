<script lang="ts">
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";
  import { describeAlert } from "./sentences";
  import type { Alert } from "./work";

  let { alert, ondone, onclose }: { alert: Alert; ondone: () => Promise<void>; onclose: () => void } = $props();
  const outcomes = [
    ["bought", t("They bought something")],
    ["declined", t("They were not interested")],
    ["not_met", t("I did not meet them")],
  ] as const;
  let outcome = $state<(typeof outcomes)[number][0]>();

  async function recordOutcome() {
    if (!outcome) return;
    await sendEvent({ type: "alert.outcome", alert: alert.id, outcome, staff: session.caller?.staff });
    await ondone();
    onclose();
    return t("The outcome is recorded.");
  }
</script>

<Dialog title={t("Record outcome")} {onclose}>
  <Form submit={t("Record")} run={recordOutcome} disabled={!outcome}>
    <fieldset>
      <legend>{describeAlert(alert)}</legend>
      {#each outcomes as [value, text] (value)}
        <label class="choice">
          <input type="radio" name="outcome" {value} bind:group={outcome} />
          {text}
        </label>
      {/each}
    </fieldset>
  </Form>
</Dialog>
