<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney, formatNumber } from "$lib/format";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import Changes from "./Changes.svelte";
  import type { PolicyVersion } from "./settings";

  let { shadow, current }: { shadow: NonNullable<Schemas["Policy"]["shadow"]>; current: PolicyVersion } = $props();
  const outcomes = [
    ["compared", "Orders compared"],
    ["different", "Decided differently"],
    ["cheaper", "Cheaper"],
    ["dearer", "Dearer"],
    ["fills_more", "More served"],
    ["fills_less", "Less served"],
  ] as const;
</script>

<Card
  title="Comparison in shadow"
  about="What version {shadow.policy.version} would have decided. It changes no order."
>
  <BarChart
    bars={outcomes.map(([field, name]) => ({
      name,
      size: shadow.counts[field],
      text: formatNumber(shadow.counts[field]),
    }))}
  /><Changes {current} other={shadow.policy} />
</Card>
<Card title="Orders that would differ" about="The latest ten.">
  <Table
    rows={shadow.differences.toSorted((a, b) => b.number - a.number).slice(0, 10)}
    empty="So far, both versions agree on every order."
  >
    {#snippet row({ order, chosen, instead })}<Cell label="Order"><Ref kind="order" id={order} /></Cell><Cell
        label="Served by"
      >
        <Ref kind="place" id={chosen.from} />
      </Cell><Cell label="In shadow"><Ref kind="place" id={instead.from} /></Cell><Cell
        label="Cost"
        numeric
        value={formatMoney(chosen.cost)}
      /><Cell label="Cost in shadow" numeric value={formatMoney(instead.cost)} />{/snippet}
  </Table>
</Card>
