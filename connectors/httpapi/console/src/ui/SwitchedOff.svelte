<!-- @component Says which features an answer needs that are switched off, and how to switch them on. -->
<script lang="ts">
  import { formatSentence } from "$lib/format";
  import type { components } from "$lib/openapi";
  import { findTranslation, t } from "$lib/translate";
  import Notice from "./Notice.svelte";

  let { answer }: { answer: unknown } = $props();
  const off = $derived((answer as { off?: components["schemas"]["FeatureOff"][] } | null)?.off ?? []);
</script>

{#each off as { feature, effect, command } (feature)}
  <Notice tone="info" title={t("Disabled: {feature}", { feature: findTranslation(`code:${feature}`) ?? feature })}>
    <p>{formatSentence(effect)} {t("To enable the feature, run:")}</p>
    <code>{command}</code>
  </Notice>
{/each}
