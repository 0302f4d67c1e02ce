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
    duplicate: t("The event was already applied."),
    ignored: t("The event was ignored, because Anabranch does not use events of this type."),
  };

  async function redriveLetter() {
    const { outcome, code = "", detail } = await post("/v1/dead-letters/{id}/redrive", { params: { id } });
    await ondone();
    const success = successes[outcome];
    if (success) return success;
    throw new Error(
      outcome === "dead_letter"
        ? t("The event failed again, and is now a new dead letter. {remedy}", { remedy: explainCode(code).remedy })
        : t("The dead letter can’t be redriven: {reason}", { reason: detail ?? nameCode(code) }),
    );
  }
</script>

<Action run={redriveLetter}><RotateCwIcon size={14} />{t("Redrive")}</Action>
