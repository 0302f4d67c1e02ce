<script lang="ts">
  import { formatTime } from "$lib/format";

  let { at }: { at?: string | null } = $props();
</script>

{#if at}<time class="muted figures" datetime={at} title={at}>
    {formatTime(at)}
  </time>{:else}<span class="muted">–</span>{/if}

<style>
  time {
    display: inline-block;
    font-size: var(--text-small);
  }
  /* As the value of a Fact, it looks like its neighbours. */
  :global(dd) > time {
    color: inherit;
    font-size: inherit;
    white-space: normal;
  }
  @container (width >= 540px) {
    time {
      white-space: nowrap;
    }
  }
</style>
