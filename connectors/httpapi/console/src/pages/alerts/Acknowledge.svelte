<script lang="ts">
  import CheckIcon from "@lucide/svelte/icons/check";
  import { post } from "$lib/api";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import { explainOutcome, isApplied } from "$lib/write";
  import Action from "$ui/Action.svelte";

  let { alert, ondone }: { alert: string; ondone: () => Promise<void> } = $props();

  async function acknowledgeAlert() {
    // With this id, a second click or a second person is a harmless duplicate.
    const answer = await post("/v1/events", {
      body: {
        type: "alert.acknowledged",
        source: "console",
        id: `acknowledge-${alert}`,
        alert,
        staff: session.caller?.staff,
      },
    });
    if (!isApplied(answer)) throw new Error(explainOutcome(answer));
    await ondone();
    return t("The alert is acknowledged.");
  }
</script>

<Action run={acknowledgeAlert}><CheckIcon size={14} />{t("Acknowledge")}</Action>
