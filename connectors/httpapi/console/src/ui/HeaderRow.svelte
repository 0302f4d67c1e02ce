<!-- @component Makes the Cells within it show their labels, so that a table declares each column once. -->
<script lang="ts">
  import { setContext, type Snippet } from "svelte";

  let { children }: { children: Snippet } = $props();
  setContext("header", true);
</script>

<thead><tr>{@render children()}</tr></thead>

<style>
  thead {
    border-bottom: 1px solid var(--line);
    background: var(--page);
  }
  @container (width < 540px) {
    thead {
      display: none;
    }
  }
</style>
