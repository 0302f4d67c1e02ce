<script lang="ts">
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";
  import { type PolicyVersion, compareVersions } from "./settings";

  let { current, other }: { current: PolicyVersion; other: PolicyVersion } = $props();
</script>

<Table rows={compareVersions(current, other)} empty="Its settings are the same as those in force.">
  {#snippet row(change)}<Cell label="Setting" value={change.name} /><Cell label="In force" value={change.before} /><Cell
      label="Version {other.version}"
      value={change.after}
    />{/snippet}
</Table>
