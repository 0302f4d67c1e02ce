<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { capitalise, sumBy } from "$lib/format";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";

  let { inputs }: { inputs: Schemas["InputBody"][] } = $props();
  const topics = $derived(
    [...new Set(inputs.map((input) => input.name))].map((name) => ({
      name,
      // Replaced partitions are not read any more, so they add only to the counts.
      partitions: inputs.filter((input) => input.name === name && input.state !== "replaced"),
      counted: inputs.filter((input) => input.name === name),
    })),
  );
  const counts = [
    ["applied", t("Applied")],
    ["duplicates", t("Duplicates")],
    ["dead_letters", t("Dead letters")],
  ] as const;
</script>

<Card title={t("Input topics")} about={t("Lag is the number of unread records in Kafka.")}>
  <Table rows={topics} empty={t("No topic is being read. Check that the input topics exist.")}>
    {#snippet row({ name, partitions, counted })}
      {const states = $derived(
        new Set(partitions.map((each) => each.state).filter((state) => state && state !== "idle")),
      )}
      <Cell label={t("Topic")} wide>
        <strong>{name}</strong>
        <small>{t("{count, plural, one {# partition} other {# partitions}}", { count: partitions.length })}</small>
      </Cell><Cell label={t("State")}>
        {#each states as code (code)}<Badge
            {code}
            text={/^\w+$/.test(code) ? undefined : capitalise(code)}
          />{:else}<Badge code="idle" />{/each}
      </Cell>
      <Cell
        label={t("Lag")}
        numeric
        value={partitions.some((each) => each.end < 0)
          ? t("Unknown")
          : sumBy(partitions, (each) => Math.max(0, each.end - each.next))}
      />{#each counts as [field, label] (field)}<Cell
          {label}
          value={sumBy(counted, (each) => each[field])}
        />{/each}{/snippet}
  </Table>
</Card>
