<script lang="ts">
  import RotateCwIcon from "@lucide/svelte/icons/rotate-cw";
  import { post } from "$lib/api";
  import { nameCode } from "$lib/words";
  import Action from "$ui/Action.svelte";
  import { explainCode } from "./advice";

  let { id, ondone }: { id: string; ondone: () => unknown } = $props();
  const successes: Record<string, string> = {
    applied: "The event is applied.",
    duplicate: "The event had been applied meanwhile.",
    ignored: "The event is of no use here, and was dropped.",
  };

  async function redriveLetter() {
    const { outcome, code = "", detail } = await post("/v1/dead-letters/{id}/redrive", { params: { id } });
    await ondone();
    const success = successes[outcome];
    if (success) return success;
    throw new Error(
      outcome === "dead_letter"
        ? `It failed again, and is a new dead letter. ${explainCode(code).remedy}`
        : `It can’t be redriven: ${detail ?? nameCode(code)}`,
    );
  }
</script>

<Action run={redriveLetter}><RotateCwIcon size={14} />Redrive</Action>
