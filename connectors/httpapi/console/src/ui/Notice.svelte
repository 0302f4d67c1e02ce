<script lang="ts">
  import type { Snippet } from "svelte";
  import CircleCheckIcon from "@lucide/svelte/icons/circle-check";
  import InfoIcon from "@lucide/svelte/icons/info";
  import OctagonAlertIcon from "@lucide/svelte/icons/octagon-alert";
  import TriangleAlertIcon from "@lucide/svelte/icons/triangle-alert";
  import type { Tone } from "$lib/words";

  let { tone, title, children }: { tone: Tone; title: string; children?: Snippet } = $props();
  const icons = {
    neutral: InfoIcon,
    info: InfoIcon,
    good: CircleCheckIcon,
    warn: TriangleAlertIcon,
    bad: OctagonAlertIcon,
  };
  const Symbol = $derived(icons[tone]);
</script>

<div class="notice" data-tone={tone} role={tone === "bad" ? "alert" : undefined}>
  <Symbol size={20} />
  <div class="text">
    <strong>{title}</strong>
    {@render children?.()}
  </div>
</div>

<style>
  .notice {
    display: flex;
    gap: 10px;
    padding: 12px var(--gap);
    border: 1px solid color-mix(in srgb, var(--tone) 22%, transparent);
    border-radius: var(--radius);
    background: var(--tone-soft);
    color: var(--tone);
  }
  .text {
    display: grid;
    align-content: start;
    justify-items: start;
    gap: 4px;
    color: var(--text);
    overflow-wrap: anywhere;
  }
  /* A title that stands alone may be a whole paragraph. */
  strong:only-child {
    font-weight: 500;
  }
</style>
