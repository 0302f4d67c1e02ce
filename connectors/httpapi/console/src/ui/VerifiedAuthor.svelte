<!-- @component Who the node has authenticated for a change. The author's name beside it is only what the sender wrote. -->
<script lang="ts">
  import ShieldCheckIcon from "@lucide/svelte/icons/shield-check";
  import ShieldQuestionMarkIcon from "@lucide/svelte/icons/shield-question-mark";
  import { t } from "$lib/translate";

  let { author }: { author?: { kind: string; name: string; subject?: string } | null } = $props();
</script>

{#if author}
  <span class="verified" title={author.subject || undefined}>
    <ShieldCheckIcon size={14} />
    {author.kind === "token"
      ? t("Verified token: {name}", { name: author.name })
      : t("Verified account: {name}", { name: author.name })}
  </span>
{:else}
  <span><ShieldQuestionMarkIcon size={14} />{t("Not verified")}</span>
{/if}

<style>
  span {
    display: inline-flex;
    align-items: center;
    gap: 4px;
    color: var(--muted);
    font-size: var(--text-small);
    overflow-wrap: anywhere;
  }
  span :global(svg) {
    flex: none;
  }
  .verified :global(svg) {
    color: var(--good);
  }
</style>
