<!-- @component A radio button or a checkbox with its label, and a note that explains it. -->
<script lang="ts">
  import type { Snippet } from "svelte";

  let { label, note, children }: { label: string; note?: string; children: Snippet } = $props();
</script>

<label>
  {@render children()}
  <span>{label}</span>
  {#if note}<small>{note}</small>{/if}
</label>

<style>
  label {
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: 0 10px;
    padding-block: 6px;
    color: var(--text);
    font-size: var(--text-body);
    overflow-wrap: anywhere;
  }
  small {
    grid-column: 2;
    font-weight: 400;
  }
</style>
