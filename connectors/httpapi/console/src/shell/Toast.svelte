<script lang="ts">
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
  {#if toast.text}<Notice tone={toast.failed ? "bad" : "good"} title={toast.text}>
      <button onclick={() => (toast.text = "")}>{t("Dismiss")}</button>
    </Notice>{/if}
</div>

<style>
  div {
    position: fixed;
    z-index: 4;
    right: var(--gap);
    bottom: var(--gap);
    max-width: min(420px, 90vw);
    border-radius: var(--radius);
    box-shadow: var(--shadow-raised);
  }
</style>
