<script lang="ts">
  import { findToday } from "$lib/format";
  import { t } from "$lib/translate";
  import { sendEvent } from "$lib/write";
  import Dialog from "$ui/Dialog.svelte";
  import Form from "$ui/Form.svelte";

  let { campaign, onclose }: { campaign: string; onclose: () => void } = $props();
  const spend = $state({ day: findToday(), cost: "", currency: "", platform: "", medium: "" });

  async function recordSpend() {
    await sendEvent({ type: "campaign.spent", campaign, ...spend, currency: spend.currency.toUpperCase() });
    onclose();
    return t("The spend is recorded.");
  }
</script>

<Dialog title={t("Record spend")} {onclose}>
  <Form submit={t("Save")} run={recordSpend}>
    <div class="fields">
      <label>
        {t("Day")}
        <input type="date" required bind:value={spend.day} />
      </label>
      <label>
        {t("Cost")}
        <input required inputmode="decimal" pattern="\d+(\.\d+)?" bind:value={spend.cost} />
      </label>
      <label>
        {t("Currency")}
        <input required minlength="3" maxlength="3" pattern="[A-Za-z]+" bind:value={spend.currency} />
      </label>
      <label>
        {t("Source (utm_source)")}
        <input bind:value={spend.platform} />
      </label>
      <label>
        {t("Medium (utm_medium)")}
        <input bind:value={spend.medium} />
      </label>
    </div>
    <small>{t("This replaces an earlier figure for the same day, currency, source and medium.")}</small>
  </Form>
</Dialog>
