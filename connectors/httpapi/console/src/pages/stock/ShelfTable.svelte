<script lang="ts">
  import type { Schemas } from "$lib/api";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import Pager from "$ui/Pager.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";

  let { page }: { page?: Schemas["Shelf"]["page"] } = $props();
</script>

<Table rows={page?.items ?? []} empty="No tags have been read here. Set up a reader, or start a count.">
  {#snippet row(item)}
    <Cell label="Item" wide>
      {#if item.sku}<Ref kind="item" id={item.sku} />{:else}Unknown barcode {item.gtin}{/if}
    </Cell>
    <Cell label="In the book" numeric value={item.observed ? item.book : ""} /><Cell
      label="Seen"
      numeric
      value={item.observed ? item.seen : ""}
    /><Cell label="Where" value={item.zones.map((zone) => `${zone.tags} at ${zone.zone}`).join(", ")} />
    <Cell label="Finding" wide>
      <div class="inline">
        {#each item.differences as { kind, units, home }, index (index)}<Badge
            code={kind}
            text="{units} {kind}{home && `: take to ${home}`}"
          />{:else}<Badge
            tone={item.observed ? "good" : "neutral"}
            text={item.observed ? "No difference" : "Not read yet"}
          />{/each}
      </div>
    </Cell>{/snippet}
</Table><Pager next={page?.next} />
