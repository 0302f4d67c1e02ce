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
  <Card title={t("Disabled features")} about={t("These features do nothing until you enable them.")}>
    <Table rows={cluster.value.off} empty="">
      {#snippet row(off)}
        <Cell label={t("Feature")} value={off.feature} />
        <Cell label={t("Effect")} wide value={formatSentence(off.effect)} />
        <Cell label={t("To enable")} wide><code>{off.command}</code></Cell>
      {/snippet}
    </Table>
  </Card>
{/if}
