<!-- @component For whom one rule works. The node ranks the groups, and hides the small ones. -->
<script lang="ts">
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Table from "$ui/Table.svelte";
  import { listRecords } from "../reports/report";
  import OfferCells from "./OfferCells.svelte";
  import { formatEffect, nameFeature, nameFeatureValue, pollReport } from "./offers.svelte";

  let { rule }: { rule: string } = $props();
  const answer = pollReport(() => ({ measure: "offer-groups", rule }));

  export function refresh() {
    void answer.refresh();
  }
</script>

<Card
  title={t("For whom it works")}
  about={t("The effect is what the current model adds to a group’s predicted rate, whatever the period.")}
>
  <Loaded from={answer}>
    {#snippet children(report)}
      {const rows = $derived(listRecords(report))}
      {const hasSeveralActions = $derived(rows.some(({ action }) => action !== rows[0]?.action))}
      <Table {rows} empty={t("No group has enough expired offers yet.")}>
        {#snippet row(group)}
          <Cell label={t("Group")} wide>
            <strong>{nameFeatureValue(group)}</strong>
            <p class="muted">{nameFeature(group.feature)}</p>
          </Cell>
          {#if hasSeveralActions}<Cell label={nameCode("action")} value={nameCode(group.action ?? "")} />{/if}
          <OfferCells row={group} />
          <Cell label={t("Effect, percentage points")} value={formatEffect(group.effect)} numeric />
        {/snippet}
      </Table>
      {#each report.warnings ?? [] as warning (warning)}<p class="padded muted">{translateSentence(warning)}</p>{/each}
    {/snippet}
  </Loaded>
</Card>
