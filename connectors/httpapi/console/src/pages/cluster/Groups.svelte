<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { listReplicas } from "$lib/cluster";
  import { capitalise } from "$lib/format";
  import { findTranslation, t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  let { cluster }: { cluster: Schemas["ClusterBody"] } = $props();
  const replicas = $derived(listReplicas(cluster));
  const findCommit = (group: number) =>
    Math.max(...replicas.filter((replica) => replica.group === group).map((replica) => replica.commit));
</script>

<Card title={t("Groups")} about={t("The replicas on all reachable nodes.")}>
  <Table rows={replicas} empty={t("Groups start when the cluster is created.")}>
    {#snippet row(replica)}
      <Cell
        label={t("Replica")}
        wide
        value={t("Group {group} on {node}", { group: replica.group, node: replica.node })}
      /><Cell label={t("Role")}>
        <Badge code={replica.halted ? "stopped" : replica.role} />
      </Cell><Cell label={t("Term")} value={replica.term} /><Cell label={t("Applied")} value={replica.applied} /><Cell
        label={t("Entries behind")}
        value={Math.max(0, findCommit(replica.group) - replica.applied)}
      /><Cell label={t("Pending delivery")} value={replica.outbox_records} /><Cell
        label={t("Delivery to Kafka")}
        value={replica.role === "leader"
          ? (findTranslation(`code:${replica.delivery}`) ?? capitalise(replica.delivery))
          : ""}
      />{/snippet}
  </Table>
</Card>
