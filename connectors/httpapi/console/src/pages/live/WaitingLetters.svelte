<script lang="ts">
  import { linkTo } from "$lib/address";
  import { useCluster } from "$lib/cluster";
  import { formatCount, sumBy } from "$lib/format";
  import Notice from "$ui/Notice.svelte";

  const cluster = useCluster();
  const count = $derived(sumBy(cluster.value?.groups ?? [], (group) => group.dead_lettered));
</script>

{#if count}<Notice tone="warn" title="{formatCount(count, 'event')} could not be applied">
    <a href={linkTo("dead-letters")}>Show the dead letters</a>
  </Notice>{/if}
