<script lang="ts">
  import XIcon from "@lucide/svelte/icons/x";
  import { toast } from "$lib/toast.svelte";
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";

  // A failure stays until it is dismissed.
  $effect(() => {
    if (!toast.text || toast.failed) return;
    const timer = setTimeout(() => (toast.text = ""), 8000);
    return () => clearTimeout(timer);
  });
</script>

<div role="status">
  {#if toast.text}
    <Notice tone={toast.failed ? "bad" : "good"} title={toast.text} />
    <button class="quiet" aria-label={t("Dismiss")} onclick={() => (toast.text = "")}><XIcon size={16} /></button>
  {/if}
</div>

<style>
  div {
    position: fixed;
    z-index: 4;
    /* In the middle, it covers no pager and no row's buttons. */
    inset: auto 0 var(--gap);
    width: fit-content;
    margin-inline: auto;
    max-width: min(520px, 90vw);
    border-radius: var(--radius);
    box-shadow: var(--shadow-raised);
  }
  div > :global(.notice) {
    padding-right: 48px;
  }
  button {
    position: absolute;
    top: 1px;
    right: 2px;
    height: 44px;
  }
</style>
