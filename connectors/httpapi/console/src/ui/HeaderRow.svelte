<!-- @component Makes the Cells within it show their labels, so that a table declares each column once. -->
<script lang="ts">
  import { setContext, type Snippet } from "svelte";
  import type { Header } from "./cells";

  let { sort, onsort, children }: Header & { children: Snippet } = $props();
  setContext<Header>("header", {
    get sort() {
      return sort;
    },
    get onsort() {
      return onsort;
    },
  });
</script>

<tr>{@render children()}</tr>

<style>
  tr {
    border-bottom: 1px solid var(--line);
    background: var(--page);
  }
  @container (width < 540px) {
    tr {
      display: none;
    }
  }
</style>
