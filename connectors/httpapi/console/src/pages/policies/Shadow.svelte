<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatMoney, formatNumber } from "$lib/format";
  import { t } from "$lib/translate";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import Changes from "./Changes.svelte";
  import type { PolicyVersion } from "./settings";

  let { shadow, current }: { shadow: NonNullable<Schemas["Policy"]["shadow"]>; current: PolicyVersion } = $props();
  const outcomes = [
    ["compared", t("Orders compared")],
    ["different", t("Decided differently")],
    ["cheaper", t("Cheaper")],
    ["dearer", t("More expensive")],
    ["fills_more", t("More units fulfilled")],
    ["fills_less", t("Fewer units fulfilled")],
  ] as const;
</script>

<Card
  title={t("Shadow comparison")}
  about={t("What version {version} would have decided. Orders are not affected.", { version: shadow.policy.version })}
>
  <BarChart
    bars={outcomes.map(([field, name]) => ({
      name,
      size: shadow.counts[field],
      text: formatNumber(shadow.counts[field]),
    }))}
  /><Changes
    before={current}
    after={shadow.policy}
    afterLabel={t("Version {version}", { version: shadow.policy.version })}
  />
</Card>
<Card title={t("Orders that would differ")} about={t("The latest ten.")}>
  <Table
    rows={shadow.differences.toSorted((a, b) => b.number - a.number).slice(0, 10)}
    empty={t("So far, both versions agree on every order.")}
  >
    {#snippet row({ order, chosen, instead })}<Cell label={t("Order")}><Ref kind="order" id={order} /></Cell><Cell
        label={t("Fulfilled by")}
      >
        <Ref kind="place" id={chosen.from} />
      </Cell><Cell label={t("Shadow location")}><Ref kind="place" id={instead.from} /></Cell><Cell
        label={t("Cost")}
        numeric
        value={formatMoney(chosen.cost)}
      /><Cell label={t("Shadow cost")} numeric value={formatMoney(instead.cost)} />{/snippet}
  </Table>
</Card>
