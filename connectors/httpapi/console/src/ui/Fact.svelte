<!-- @component An entry of Facts. A `figure` is set large. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { formatNumber } from "$lib/format";

  let { label, figure, children }: { label: string; figure?: string | number; children?: Snippet } = $props();
</script>

<div>
  <dt><small>{label}</small></dt>
  {#if figure !== undefined}<dd class="figures">{typeof figure === "number" ? formatNumber(figure) : figure}</dd>{/if}
  {#if children}<dd>{@render children()}</dd>{/if}
</div>

<style>
  .figures {
    font-size: var(--text-title);
    font-weight: 600;
    letter-spacing: -0.02em;
  }
</style>
