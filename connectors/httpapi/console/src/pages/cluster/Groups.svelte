<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { listReplicas } from "$lib/cluster";
  import { capitalise } from "$lib/format";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  let { cluster }: { cluster: Schemas["ClusterBody"] } = $props();
  const replicas = $derived(listReplicas(cluster));
  const findCommit = (group: number) =>
    Math.max(...replicas.filter((replica) => replica.group === group).map((replica) => replica.commit));
</script>

<Card title="Groups" about="The replicas on the nodes that answer.">
  <Table rows={replicas} empty="Groups start when the cluster is formed.">
    {#snippet row(replica)}
      <Cell label="Replica" wide value="Group {replica.group} on {replica.node}" /><Cell label="Role">
        <Badge code={replica.halted ? "stopped" : replica.role} />
      </Cell><Cell label="Term" value={replica.term} /><Cell label="Applied" value={replica.applied} /><Cell
        label="Entries behind"
        value={Math.max(0, findCommit(replica.group) - replica.applied)}
      /><Cell label="Yet to deliver" value={replica.outbox_records} /><Cell
        label="Delivery"
        value={replica.role === "leader" ? capitalise(replica.delivery) : ""}
      />{/snippet}
  </Table>
</Card>
