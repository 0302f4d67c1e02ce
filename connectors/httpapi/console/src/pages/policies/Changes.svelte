<script lang="ts">
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";
  import { type PolicyDocument, compareVersions } from "./settings";

  interface Props {
    before: PolicyDocument;
    after: PolicyDocument;
    /** The headings of the two columns. */
    beforeLabel?: string;
    afterLabel: string;
  }
  let { before, after, beforeLabel = t("In force"), afterLabel }: Props = $props();
</script>

<Table rows={compareVersions(before, after)} empty={t("Its settings are the same as those in force.")}>
  {#snippet row(change)}
    <Cell label={t("Setting")} wide value={change.name} />
    <Cell label={beforeLabel} value={change.before} />
    <Cell label={afterLabel} value={change.after} />
  {/snippet}
</Table>
