<script lang="ts">
  import RotateCwIcon from "@lucide/svelte/icons/rotate-cw";
  import { post } from "$lib/api";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Action from "$ui/Action.svelte";
  import { explainCode } from "./advice";

  let { id, ondone }: { id: string; ondone: () => unknown } = $props();
  const successes: Record<string, string> = {
    applied: t("The event is applied."),
    duplicate: t("The event had been applied meanwhile."),
    ignored: t("The event is of no use here, and was dropped."),
  };

  async function redriveLetter() {
    const { outcome, code = "", detail } = await post("/v1/dead-letters/{id}/redrive", { params: { id } });
    await ondone();
    const success = successes[outcome];
    if (success) return success;
    throw new Error(
      outcome === "dead_letter"
        ? t("It failed again, and is a new dead letter. {remedy}", { remedy: explainCode(code).remedy })
        : t("It can’t be redriven: {reason}", { reason: detail ?? nameCode(code) }),
    );
  }
</script>

<Action run={redriveLetter}><RotateCwIcon size={14} />{t("Redrive")}</Action>
