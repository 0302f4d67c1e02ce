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
  let { before, after, beforeLabel = t("Active"), afterLabel }: Props = $props();
</script>

<Table rows={compareVersions(before, after)} empty={t("The settings are the same as in the active version.")}>
  {#snippet row(change)}
    <Cell label={t("Setting")} wide value={change.name} />
    <Cell label={beforeLabel} value={change.before} />
    <Cell label={afterLabel} value={change.after} />
  {/snippet}
</Table>
