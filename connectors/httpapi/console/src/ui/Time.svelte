<script lang="ts">
  import { formatTime } from "$lib/format";

  let { at }: { at?: string | null } = $props();
</script>

{#if at}<time class="muted figures" datetime={at} title={at}>
    {formatTime(at)}
  </time>{:else}<span class="muted">–</span>{/if}

<style>
  time {
    font-size: var(--text-small);
  }
  @container (width >= 540px) {
    time {
      white-space: nowrap;
    }
  }
</style>
