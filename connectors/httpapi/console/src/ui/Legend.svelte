<!-- @component Names the colours of a Bar. An empty name skips its colour. -->
<script lang="ts">
  let { names }: { names: string[] } = $props();
</script>

<ul class="inline figures">
  {#each names as name, index (index)}{#if name}<li>
        <span style:background="var(--series-{index})"></span>
        <small>{name}</small>
      </li>{/if}{/each}
</ul>

<style>
  ul {
    gap: 0 14px;
  }
  li {
    display: flex;
    align-items: center;
    gap: 5px;
  }
  span {
    width: 8px;
    height: 8px;
    border-radius: 2px;
  }
</style>
