<!-- @component What is wrong with the cluster, and what to do about it. -->
<script lang="ts">
  import { severities, useCluster } from "$lib/cluster";
  import { formatSentence } from "$lib/format";
  import { nameCode } from "$lib/words";
  import Notice from "$ui/Notice.svelte";

  const cluster = useCluster();
  const titles: Record<string, string> = {
    node_unreachable: "A node does not answer",
    delivery_refused: "Kafka refuses a topic",
    backlog: "A backlog is being worked off",
    no_leader: "A group has no leader",
    paused: "The cluster is paused",
    halted: "A group has halted",
    disk_filling: "A disk is filling",
    disk_full: "A disk is full",
    certificate_expiring: "A certificate must be renewed",
    reload_failed: "A changed file is not in use",
    memory_above_limit: "A node may run out of memory",
    orders_failing: "Many orders fail",
    archive_failing: "The archive is failing",
    archive_behind: "The archive is behind",
    archive_incomplete: "The archive cannot restore the present",
    archive_differs: "The nodes disagree about the archive",
    insecure: "Open to the network",
  };
</script>

{#each cluster.value?.problems ?? [] as { code, severity, message, action }, index (index)}<Notice
    tone={severities[severity].tone}
    title={titles[code] ?? nameCode(code)}
  >
    <p>{formatSentence(message)}</p>
    {#if action}<p>
        <strong>What to do:</strong>
        {action}
      </p>{/if}
  </Notice>{/each}
