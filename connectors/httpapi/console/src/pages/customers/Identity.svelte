<script lang="ts">
  import LinkIcon from "@lucide/svelte/icons/link";
  import type { Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  let { customer }: { customer: Schemas["Customer"] } = $props();
</script>

{#snippet identifier(text: string)}{const [type = "", digits] = $derived(text.split(":"))}
  <span>
    {nameCode(type)}
    <code class="muted">{digits}</code>
  </span>{/snippet}

<Card
  title={t("Linked identifiers")}
  about={t(
    "{identifiers, plural, one {# identifier} other {# identifiers}} and {links, plural, one {# link} other {# links}}. Only pseudonyms are kept.",
    { identifiers: customer.identifiers.length, links: customer.links_total },
  )}
>
  <ul class="divided">
    {#each customer.links as link, index (index)}<li>
        <div class="inline">
          {@render identifier(link.a)}<LinkIcon size={14} />{@render identifier(link.b)}{#if !link.accepted}<Badge
              tone="warn"
              text={t("Not merged")}
            /><Ref kind="customer" id={link.other} />{:else if link.authenticated}<Badge
              tone="good"
              text={t("Signed in")}
            />{/if}
        </div>
        <small>
          {t("{rule}, reported by {source}", { rule: nameCode(link.rule), source: link.source })} · <Time
            at={link.time}
          />
        </small>
      </li>
    {:else}<li class="inline">
        {#each customer.identifiers as text, index (index)}{@render identifier(text)}{/each}
      </li>{/each}
  </ul>
</Card>

<style>
  span {
    padding: 1px 8px;
    border: 1px solid var(--line);
    border-radius: var(--radius-small);
  }
</style>
