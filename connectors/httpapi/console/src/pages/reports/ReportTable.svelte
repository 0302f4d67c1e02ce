<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatCount } from "$lib/format";
  import type { RefKind } from "$lib/references";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import { formatCell, isFigure } from "./report";

  let { report }: { report: Schemas["ReportBody"] } = $props();
  const maxRows = 200;
  const kinds: Record<string, RefKind> = { place: "place", origin: "place", fulfiller: "place", sku: "item" };
  const rows = $derived(report.rows ?? []);
</script>

<Card
  title="All figures"
  about={rows.length > maxRows ? `The first ${maxRows} of ${formatCount(rows.length, "row")}. The CSV has all.` : ""}
>
  <Table rows={rows.slice(0, maxRows)} empty="Nothing was counted. Choose more days, or another place.">
    {#snippet row(cells)}{#each report.columns ?? [] as column, index (column.name)}
        {const kind = $derived(kinds[column.name])}
        <Cell label={nameCode(column.name)} numeric={isFigure(column)}>
          {#if kind}<Ref {kind} id={String(cells?.[index])} />{:else}{formatCell(cells?.[index], column)}{/if}
        </Cell>{/each}{/snippet}
  </Table>
</Card>
