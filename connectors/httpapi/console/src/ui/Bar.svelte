<!-- @component Stacked parts on a scale from 0 to `scale`. A part's position gives its colour. -->
<script lang="ts">
  import { t } from "$lib/translate";

  let {
    parts,
    scale,
    thick = false,
  }: { parts: { name: string; size: number; text: string }[]; scale: number; thick?: boolean } = $props();
  const description = $derived(
    parts
      .filter((part) => part.size)
      .map((part) => `${part.name} ${part.text}`)
      .join(", "),
  );
</script>

<div role="img" aria-label={description || t("Nothing")} class={{ thick }}>
  {#each parts as part, index (index)}{#if part.size > 0}<span
        title="{part.name} {part.text}"
        style:width="{(100 * part.size) / scale}%"
        style:background="var(--series-{index})"
      ></span>{/if}{/each}
</div>

<style>
  div {
    display: flex;
    min-width: 80px;
    height: 8px;
    overflow: hidden;
    border-radius: 4px;
    background: var(--sunken);
  }
  .thick {
    height: 20px;
  }
  span + span {
    box-shadow: inset 1px 0 var(--surface);
  }
</style>
