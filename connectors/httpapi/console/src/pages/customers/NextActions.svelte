<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatRounded } from "$lib/format";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Ref from "$ui/Ref.svelte";

  let { ranked }: { ranked: Schemas["Actions"]["ranked"] } = $props();
  const best = $derived(ranked.find((choice) => choice.allowed));
</script>

<Card title="Next best action">
  <ol class="divided">
    {#each ranked as choice, index (index)}<li>
        <div class="inline spread">
          <div class="inline">
            <strong>{nameCode(choice.action)}</strong>
            {#if choice.sku}<Ref kind="item" id={choice.sku} />{/if}{#if choice === best}<Badge
                tone="good"
                text="Best"
              />{:else if !choice.allowed}<Badge text="Not now: {nameCode(choice.reason).toLowerCase()}" />{/if}
          </div>
          <small>Priority {formatRounded(choice.score.priority)}</small>
        </div>
        <p class="muted">{choice.message}</p>
      </li>{:else}<li class="muted">No rule suggests anything now.</li>{/each}
  </ol>
</Card>
