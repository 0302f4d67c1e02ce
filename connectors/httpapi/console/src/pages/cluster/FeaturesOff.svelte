<!-- @component All features that are switched off, each with the command that switches it on. -->
<script lang="ts">
  import { useCluster } from "$lib/cluster";
  import { formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  const cluster = useCluster();
</script>

{#if cluster.value?.off?.length}
  <Card title={t("Switched off")} about={t("These features do nothing until you switch them on.")}>
    <Table rows={cluster.value.off} empty="">
      {#snippet row(off)}
        <Cell label={t("Feature")} value={off.feature} />
        <Cell label={t("Effect")} wide value={formatSentence(off.effect)} />
        <Cell label={t("To switch it on")} wide><code>{off.command}</code></Cell>
      {/snippet}
    </Table>
  </Card>
{/if}
