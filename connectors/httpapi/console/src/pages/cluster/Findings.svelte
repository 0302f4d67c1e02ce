<!-- @component What is wrong with the cluster, and what to do about it. -->
<script lang="ts">
  import { severities, useCluster } from "$lib/cluster";
  import { formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Notice from "$ui/Notice.svelte";

  const cluster = useCluster();
  const titles: Record<string, string> = {
    node_unreachable: t("A node does not answer"),
    delivery_refused: t("Kafka refuses a topic"),
    backlog: t("A backlog is being worked off"),
    no_leader: t("A group has no leader"),
    paused: t("The cluster is paused"),
    halted: t("A group has halted"),
    disk_filling: t("A disk is filling"),
    disk_full: t("A disk is full"),
    certificate_expiring: t("A certificate must be renewed"),
    reload_failed: t("A changed file is not in use"),
    memory_above_limit: t("A node may run out of memory"),
    orders_failing: t("Many orders fail"),
    archive_failing: t("The archive is failing"),
    archive_behind: t("The archive is behind"),
    archive_incomplete: t("The archive cannot restore the present"),
    archive_differs: t("The nodes disagree about the archive"),
    insecure: t("Open to the network"),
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
