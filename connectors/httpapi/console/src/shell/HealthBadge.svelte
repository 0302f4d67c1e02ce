<script lang="ts">
  import { linkTo } from "$lib/address";
  import { severities, useCluster } from "$lib/cluster";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";

  const cluster = useCluster();
  const worst = $derived(cluster.value?.problems?.[0]);
</script>

{#if cluster.value || cluster.error}<a href={linkTo("cluster")}>
    {#if cluster.error}<Badge tone="bad" text={t("State unknown")} />{:else if worst}<Badge
        {...severities[worst.severity]}
      />{:else}<Badge tone="good" text={t("Cluster healthy")} />{/if}
  </a>{/if}

<style>
  a {
    flex: none;
  }
</style>
