<script lang="ts">
  import CheckIcon from "@lucide/svelte/icons/check";
  import { post } from "$lib/api";
  import Action from "$ui/Action.svelte";

  let { alert, ondone }: { alert: string; ondone: () => Promise<void> } = $props();

  async function acknowledgeAlert() {
    // With this id, a second click or a second person is a harmless duplicate.
    const { outcome, detail } = await post("/v1/events", {
      body: { type: "alert.acknowledged", source: "console", id: `acknowledge-${alert}`, alert },
    });
    if (outcome !== "applied" && outcome !== "duplicate")
      throw new Error(`The alert is still open: ${detail ?? outcome}`);
    await ondone();
    return "The alert is acknowledged.";
  }
</script>

<Action run={acknowledgeAlert}><CheckIcon size={14} />Acknowledge</Action>
