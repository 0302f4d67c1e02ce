<script lang="ts">
  import type { Snippet } from "svelte";

  let { children }: { children: Snippet } = $props();
</script>

<dl class="padded">{@render children()}</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(140px, 1fr));
    gap: var(--gap);
  }
  :global(:is(dl, .table)) + dl {
    border-top: 1px solid var(--line);
  }
</style>
