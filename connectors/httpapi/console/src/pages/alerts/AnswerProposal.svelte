<script lang="ts">
  import CheckIcon from "@lucide/svelte/icons/check";
  import XIcon from "@lucide/svelte/icons/x";
  import { t } from "$lib/translate";
  import { sendEvent } from "$lib/write";
  import Action from "$ui/Action.svelte";
  import { buildAnswer, mayAccept, type Subject, type Verdict } from "./proposals";

  interface Props {
    proposal: Subject & { state?: string };
    /** The lines of a bundle that the person sees. Others may have joined it since. */
    skus?: string[];
    ondone: () => Promise<unknown>;
  }
  let { proposal, skus, ondone }: Props = $props();

  async function sendAnswer(outcome: Verdict) {
    await sendEvent({ ...buildAnswer(proposal, outcome), skus }).finally(ondone);
    return outcome === "accepted"
      ? t("Accepted. Carry out the proposal in your own system.")
      : t("Declined. The proposal stays off the worklist during its cooldown.");
  }
</script>

<div class="inline">
  <span class={{ unavailable: proposal.state === "accepted" || !mayAccept(proposal) }}>
    <Action run={() => sendAnswer("accepted")}><CheckIcon size={14} />{t("Accept")}</Action>
  </span>
  <span class={{ unavailable: proposal.state === "declined" }}>
    <Action run={() => sendAnswer("declined")}><XIcon size={14} />{t("Decline")}</Action>
  </span>
</div>

<style>
  div {
    flex-wrap: nowrap;
  }
  /* It keeps its room, or a double click would give the opposite answer. */
  .unavailable {
    visibility: hidden;
  }
</style>
