<!-- @component On which nodes each group lives, and the replica that is moving. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatRounded, formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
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
    t("{copied} of {total} MiB", {
      copied: formatRounded(copied / 2 ** 20),
      total: formatRounded((move?.total_bytes ?? 0) / 2 ** 20),
    }),
  );
  const groups = $derived((layout.holders ?? []).map((holders, group) => ({ group, holders: holders ?? [] })));
  const findNode = (id: string) => nodes.find(({ node }) => node === id);
  const listZones = (holders: string[]) => [...new Set(holders.flatMap((id) => findNode(id)?.zone ?? []))].sort();

  function describeHolder(group: number, id: string) {
    const node = findNode(id);
    if (node?.unreachable) return { tone: "bad", text: t("{node}, unreachable", { node: id }) } as const;
    if (move?.group === group && move.to === id && move.stage === "copying")
      return { tone: "info", text: t("{node}, copying", { node: id }) } as const;
    if (move?.group === group && move.from === id)
      return { tone: "warn", text: t("{node}, leaving", { node: id }) } as const;
    if (node?.groups?.some((replica) => replica.group === group && replica.role === "leader"))
      return { tone: "good", text: t("{node}, leader", { node: id }) } as const;
    return { tone: "neutral", text: id } as const;
  }
</script>

{#if layout.moves_left}<Notice
    tone="info"
    title={t("{count, plural, one {# replica} other {# replicas}} to move", { count: layout.moves_left })}
  >
    {#if move?.stage === "retiring"}{t("Group {group} is leaving {node}.", {
        group: move.group,
        node: move.from ?? "",
      })}{:else if move?.total_bytes}
      {t("Group {group} is being copied to {node}: {progress}.", {
        group: move.group,
        node: move.to ?? "",
        progress: text,
      })}
      <Bar parts={[{ name: t("Copied"), size: copied, text }]} scale={move.total_bytes} />
    {:else if move}{t("Group {group} is catching up on {node}.", { group: move.group, node: move.to ?? "" })}{/if}
    {#if move?.waiting}<span>{formatSentence(move.waiting)}</span>{/if}
  </Notice>{/if}
<Card
  title={t("Placement")}
  about={layout.replication_factor
    ? t("Each group is replicated on {count, plural, one {# node} other {# nodes}}.", {
        count: layout.replication_factor,
      })
    : t("Each group is replicated on every node.")}
>
  <Table rows={groups} empty={t("The replication factor is not active yet.")}>
    {#snippet row({ group, holders })}
      <Cell label={t("Group")} wide value={t("Group {group}", { group })} />
      <Cell label={t("Replica nodes")} wide>
        <span class="holders">
          {#each holders as id (id)}<Badge {...describeHolder(group, id)} />{/each}
        </span>
      </Cell>
      <Cell label={t("Availability zones")} wide value={listZones(holders).join(", ")} />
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
