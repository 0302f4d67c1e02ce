<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { capitalise, formatCount, sumBy } from "$lib/format";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  let { inputs }: { inputs: Schemas["InputBody"][] } = $props();
  const topics = $derived(
    [...new Set(inputs.map((input) => input.name))].map((name) => ({
      name,
      partitions: inputs.filter((input) => input.name === name),
    })),
  );
  const counts = ["applied", "duplicates", "dead_letters"] as const;
</script>

<Card title="Input topics" about="Lag is the number of records that wait in Kafka.">
  <Table rows={topics} empty="No topic is being read. Check that the input topics exist.">
    {#snippet row({ name, partitions })}
      {const states = $derived(
        new Set(partitions.map((each) => each.state).filter((state) => state && state !== "idle")),
      )}
      <Cell label="Topic" wide>
        <strong>{name}</strong>
        <small>{formatCount(partitions.length, "partition")}</small>
      </Cell><Cell label="State">
        {#each states as code (code)}<Badge {code} text={capitalise(code)} />{:else}<Badge code="idle" />{/each}
      </Cell>
      <Cell
        label="Lag"
        numeric
        value={partitions.some((each) => each.end < 0)
          ? "Unknown"
          : sumBy(partitions, (each) => Math.max(0, each.end - each.next))}
      />{#each counts as field (field)}<Cell
          label={nameCode(field)}
          value={sumBy(partitions, (each) => each[field])}
        />{/each}{/snippet}
  </Table>
</Card>
