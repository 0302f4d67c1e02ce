<script lang="ts">
  import CheckIcon from "@lucide/svelte/icons/check";
  import XIcon from "@lucide/svelte/icons/x";
  import { post } from "$lib/api";
  import { session } from "$lib/session.svelte";
  import Action from "$ui/Action.svelte";

  interface Props {
    location: string;
    proposal: { kind: string; from: string; sku: string; query: string; state?: string };
    /** The lines of a bundle that the person sees. Others may have joined it since. */
    skus?: string[];
    ondone: () => Promise<unknown>;
  }
  let { location, proposal, skus, ondone }: Props = $props();

  async function sendAnswer(outcome: "accepted" | "declined") {
    const { kind, from, sku, query } = proposal;
    // The same proposal can come again, so each answer is a new event. A repeated one changes nothing.
    const id = crypto.getRandomValues(new Uint32Array(3)).join("-");
    const reply = await post("/v1/events", {
      body: { type: "proposal.answered", source: "console", id, location, kind, from, sku, skus, query, outcome },
    });
    await ondone();
    if (reply.outcome !== "applied") throw new Error(`Nothing was ${outcome}: ${reply.detail ?? reply.outcome}`);
    return outcome === "accepted" ? "Accepted. Carry it out in your own system." : "Declined. It rests for a while.";
  }
</script>

<div class="inline">
  {#if proposal.state !== "accepted" && session.hasPlace(location)}
    <Action run={() => sendAnswer("accepted")}><CheckIcon size={14} />Accept</Action>
  {/if}
  {#if proposal.state !== "declined"}
    <Action run={() => sendAnswer("declined")}><XIcon size={14} />Decline</Action>
  {/if}
</div>

<style>
  div {
    flex-wrap: nowrap;
  }
</style>
