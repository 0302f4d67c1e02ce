<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatRounded } from "$lib/format";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Ref from "$ui/Ref.svelte";

  let { ranked }: { ranked: Schemas["Actions"]["ranked"] } = $props();
  const best = $derived(ranked.find((choice) => choice.allowed));
</script>

<Card title={t("Next best action")}>
  <ol class="divided">
    {#each ranked as choice, index (index)}<li>
        <div class="inline spread">
          <div class="inline">
            <strong>{nameCode(choice.action)}</strong>
            {#if choice.sku}<Ref kind="item" id={choice.sku} />{/if}{#if choice === best}<Badge
                tone="good"
                text={t("Best")}
              />{:else if !choice.allowed}<Badge
                text={t("Not now: {reason}", { reason: nameCode(choice.reason).toLowerCase() })}
              />{/if}
          </div>
          <small>{t("Priority {priority}", { priority: formatRounded(choice.score.priority) })}</small>
        </div>
        <p class="muted">{translateSentence(choice.message)}</p>
      </li>{:else}<li class="muted">{t("No rule suggests anything now.")}</li>{/each}
  </ol>
</Card>
