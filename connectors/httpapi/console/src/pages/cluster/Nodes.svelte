<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatDuration, formatSentence } from "$lib/format";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  let { cluster }: { cluster: Schemas["ClusterBody"] } = $props();
  const hasZones = $derived(cluster.nodes?.some((node) => node.zone));
</script>

<Card title="Nodes">
  <Table rows={cluster.nodes} empty={formatSentence(cluster.nodes_unknown ?? "Form the cluster with “cluster init”")}>
    {#snippet row(node)}
      <Cell label="Node" wide>
        <strong>{node.node}</strong>
        <small>{node.http}</small>
      </Cell>
      <Cell label="State" wide>
        {#if node.unreachable}<Badge tone="bad" text="No answer" />{:else if node.ready}<Badge
            code="ready"
          />{:else}<Badge tone="warn" text="Not ready" />
          <small>{node.not_ready}</small>{/if}
        {#if node.state && node.state !== "member"}<Badge code={node.state} />{/if}
      </Cell>
      {#if hasZones}<Cell label="Zone" value={node.zone} />{/if}<Cell label="Version" value={node.version} /><Cell
        label="Groups held"
        value={node.groups?.length ?? ""}
        numeric
      /><Cell label="Groups led" value={node.groups?.filter((group) => group.role === "leader").length ?? 0} /><Cell
        label="Clock ahead"
        numeric
        value={node.unreachable ? "" : formatDuration(node.clock_ahead_us)}
      />{/snippet}
  </Table>
</Card>
