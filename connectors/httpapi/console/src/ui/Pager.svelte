<script lang="ts">
  import ChevronRightIcon from "@lucide/svelte/icons/chevron-right";
  import { route } from "$lib/route.svelte";

  let { next }: { next?: string } = $props();
</script>

{#if next || route.query.after}<div class="inline">
    {#if route.query.after}<a class="button" href={route.linkWith({})}>First page</a>{/if}
    {#if next}<a class="button" href={route.linkWith({ after: next })}>Next page <ChevronRightIcon size={14} /></a>{/if}
  </div>{/if}

<style>
  div {
    justify-content: end;
    padding: 10px var(--gap);
    border-top: 1px solid var(--line);
  }
</style>
