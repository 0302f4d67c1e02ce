<script lang="ts">
  import { linkTo } from "$lib/address";
  import { listReplicas, useCluster } from "$lib/cluster";
  import { sumBy } from "$lib/format";
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";

  const cluster = useCluster();
  // A map keeps the last entry of a key, so each group counts once, by the replica that has got furthest.
  const replicas = $derived((cluster.value ? listReplicas(cluster.value) : []).sort((a, b) => a.applied - b.applied));
  const groups = $derived(new Map(replicas.map((replica) => [replica.group, replica])));
  const count = $derived(sumBy([...groups.values()], (group) => group.dead_lettered));
</script>

{#if count}<Notice
    tone="warn"
    title={t("{count, plural, one {# event} other {# events}} could not be applied", { count })}
  >
    <a href={linkTo("dead-letters")}>{t("Show the dead letters")}</a>
  </Notice>{/if}
