<!-- @component Opens the dialog for a proposal's quantity, if that can be changed. -->
<script lang="ts">
  import PencilIcon from "@lucide/svelte/icons/pencil";
  import { t } from "$lib/translate";
  import { type Changeable, mayChangeQuantity } from "./proposals";

  let { proposal, onchoose }: { proposal: Changeable; onchoose: (proposal: Changeable) => void } = $props();
  const label = t("Change the quantity");
</script>

{#if mayChangeQuantity(proposal)}
  <button type="button" aria-label={label} title={label} onclick={() => onchoose(proposal)}>
    <PencilIcon size={14} />
  </button>
{/if}

<style>
  button {
    padding: 4px 8px;
    border-color: transparent;
    background: none;
    color: var(--accent);
    vertical-align: middle;
  }
</style>
