<script lang="ts">
  import Bar from "./Bar.svelte";

  let { bars }: { bars: { name: string; size: number; text: string }[] } = $props();
  const scale = $derived(Math.max(...bars.map((bar) => bar.size)));
</script>

<div class="padded">
  {#each bars as bar, index (index)}<span>{bar.name}</span>
    <Bar parts={[bar]} {scale} thick />
    <strong class="figures">{bar.text}</strong>{/each}
</div>

<style>
  div {
    display: grid;
    grid-template-columns: fit-content(35%) 1fr auto;
    align-items: center;
    gap: 8px 12px;
  }
  span {
    overflow-wrap: anywhere;
  }
  strong {
    text-align: right;
  }
</style>
