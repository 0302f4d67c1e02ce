<!-- @component What is wrong with the cluster, and what to do about it. -->
<script lang="ts">
  import { severities, useCluster } from "$lib/cluster";
  import { formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Notice from "$ui/Notice.svelte";

  const cluster = useCluster();
  const titles: Record<string, string> = {
    node_unreachable: t("A node is unreachable"),
    delivery_refused: t("Kafka rejects writes to a topic"),
    backlog: t("A backlog is being processed"),
    no_leader: t("A group has no leader"),
    paused: t("The cluster is paused"),
    halted: t("A group has halted"),
    disk_filling: t("A disk is filling up"),
    disk_full: t("A disk is full"),
    certificate_expiring: t("A certificate must be renewed"),
    reload_failed: t("A file could not be reloaded"),
    memory_above_limit: t("A node may run out of memory"),
    orders_failing: t("Many orders are failing"),
    archive_failing: t("The archive is failing"),
    archive_behind: t("The archive is behind"),
    archive_incomplete: t("The archive cannot restore the current state"),
    archive_differs: t("Archive settings differ between nodes"),
    insecure: t("A port is open without authentication"),
  };
</script>

{#each cluster.value?.problems ?? [] as { code, severity, message, action }, index (index)}<Notice
    tone={severities[severity].tone}
    title={titles[code] ?? nameCode(code)}
  >
    <p>{formatSentence(message)}</p>
    {#if action}<p>
        <strong>{t("What to do:")}</strong>
        {action}
      </p>{/if}
  </Notice>{/each}
