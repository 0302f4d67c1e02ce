<!-- @component On which nodes each group lives, and the replica that is moving. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatCount, formatRounded, formatSentence } from "$lib/format";
  import Badge from "$ui/Badge.svelte";
  import Bar from "$ui/Bar.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Notice from "$ui/Notice.svelte";
  import Table from "$ui/Table.svelte";

  let { layout, nodes }: { layout: Schemas["LayoutBody"]; nodes: Schemas["NodeBody"][] } = $props();
  const move = $derived(layout.move);
  const copied = $derived(move?.copied_bytes ?? 0);
  const text = $derived(
    `${formatRounded(copied / 2 ** 20)} of ${formatRounded((move?.total_bytes ?? 0) / 2 ** 20)} MiB`,
  );
  const groups = $derived((layout.holders ?? []).map((holders, group) => ({ group, holders: holders ?? [] })));
  const findNode = (id: string) => nodes.find(({ node }) => node === id);
  const listZones = (holders: string[]) => [...new Set(holders.flatMap((id) => findNode(id)?.zone ?? []))].sort();

  function describeHolder(group: number, id: string) {
    const node = findNode(id);
    if (node?.unreachable) return { tone: "bad", text: `${id}, no answer` } as const;
    if (move?.group === group && move.to === id && move.stage === "copying")
      return { tone: "info", text: `${id}, arriving` } as const;
    if (move?.group === group && move.from === id) return { tone: "warn", text: `${id}, leaving` } as const;
    if (node?.groups?.some((replica) => replica.group === group && replica.role === "leader"))
      return { tone: "good", text: `${id}, leader` } as const;
    return { tone: "neutral", text: id } as const;
  }
</script>

{#if layout.moves_left}<Notice tone="info" title="{formatCount(layout.moves_left, 'replica')} to move">
    {#if move?.stage === "retiring"}Group {move.group} is leaving {move.from}.{:else if move?.total_bytes}
      Group {move.group} is being copied to {move.to}: {text}.
      <Bar parts={[{ name: "Copied", size: copied, text }]} scale={move.total_bytes} />
    {:else if move}Group {move.group} is catching up on {move.to}.{/if}
    {#if move?.waiting}<span>{formatSentence(move.waiting)}</span>{/if}
  </Notice>{/if}
<Card
  title="Placement"
  about="Each group lives on {layout.replication_factor
    ? formatCount(layout.replication_factor, 'node')
    : 'every node'}."
>
  <Table rows={groups} empty="The replication factor is not in force yet.">
    {#snippet row({ group, holders })}
      <Cell label="Group" wide value="Group {group}" />
      <Cell label="Held by" wide>
        <span class="holders">
          {#each holders as id (id)}<Badge {...describeHolder(group, id)} />{/each}
        </span>
      </Cell>
      <Cell label="Zones" wide value={listZones(holders).join(", ")} />
    {/snippet}
  </Table>
</Card>

<style>
  .holders {
    display: flex;
    flex-wrap: wrap;
    gap: 6px;
  }
</style>
