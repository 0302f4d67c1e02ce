<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import Pager from "$ui/Pager.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";

  let { page, empty }: { page?: Schemas["Shelf"]["page"]; empty: string } = $props();

  const describeZone = ({ tags: count, zone }: { tags: number; zone: string }) =>
    zone ? t("{count, number} at {zone}", { count, zone }) : t("{count, number} in an unknown zone", { count });

  function describeDifference(kind: string, count: number, home: string): string {
    const texts: Record<string, string> = {
      missing: t("{count, number} missing", { count }),
      surplus: t("{count, number} surplus", { count }),
      misplaced: t("{count, number} misplaced", { count }),
    };
    const finding = texts[kind] ?? `${count} ${nameCode(kind)}`;
    return home ? t("{finding}: take to {home}", { finding, home }) : finding;
  }
</script>

<Table rows={page?.items ?? []} {empty}>
  {#snippet row(item)}
    <Cell label={t("Item")} wide>
      {#if item.sku}<Ref kind="item" id={item.sku} />{:else}{t("Unknown barcode {gtin}", { gtin: item.gtin })}{/if}
    </Cell>
    <Cell label={t("On hand")} numeric value={item.observed ? item.book : ""} /><Cell
      label={t("Seen")}
      numeric
      value={item.observed ? item.seen : ""}
    /><Cell label={t("Where")} value={item.zones.map(describeZone).join(", ")} />
    <Cell label={t("Finding")} wide>
      <div class="inline">
        {#each item.differences as { kind, units, home, unconfirmed = 0, unpaid = 0 }, index (index)}
          {const others = $derived(units - unconfirmed - unpaid)}
          {#if others > 0}<Badge code={kind} text={describeDifference(kind, others, home)} />{/if}
          {#if unpaid}<Badge
              code={kind}
              text={t("{count, number} left through an exit unpaid", { count: unpaid })}
            />{/if}
        {:else}
          {#if !item.unconfirmed}<Badge
              tone={item.observed ? "good" : "neutral"}
              text={item.observed ? t("No discrepancy") : t("Not read yet")}
            />{/if}
        {/each}
        {#if item.unconfirmed}<Badge
            tone="info"
            text={t("{count, number} unconfirmed, still promised", { count: item.unconfirmed })}
          />{/if}
      </div>
    </Cell>{/snippet}
</Table><Pager next={page?.next} />
