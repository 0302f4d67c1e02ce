<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatDuration, formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  let { cluster }: { cluster: Schemas["ClusterBody"] } = $props();
  const hasZones = $derived(cluster.nodes?.some((node) => node.zone));
</script>

<Card title={t("Nodes")}>
  <Table
    rows={cluster.nodes}
    empty={cluster.nodes_unknown ? formatSentence(cluster.nodes_unknown) : t("Create the cluster with “cluster init”.")}
  >
    {#snippet row(node)}
      <Cell label={t("Node")} wide>
        <strong>{node.node}</strong>
        <small>{node.http}</small>
      </Cell>
      <Cell label={t("State")} wide>
        {#if node.unreachable}<Badge tone="bad" text={t("Unreachable")} />{:else if node.ready}<Badge
            code="ready"
          />{:else}<Badge tone="warn" text={t("Not ready")} />
          <small>{node.not_ready}</small>{/if}
        {#if node.state && node.state !== "member"}<Badge code={node.state} />{/if}
      </Cell>
      {#if hasZones}<Cell label={t("Availability zone")} value={node.zone} />{/if}<Cell
        label={t("Version")}
        value={node.version}
      /><Cell label={t("Replicas")} value={node.groups?.length ?? ""} numeric /><Cell
        label={t("Groups led")}
        value={node.groups?.filter((group) => group.role === "leader").length ?? 0}
      /><Cell
        label={t("Clock ahead")}
        numeric
        value={node.unreachable ? "" : formatDuration(node.clock_ahead_us)}
      />{/snippet}
  </Table>
</Card>
