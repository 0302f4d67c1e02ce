<script lang="ts">
  import { formatShare } from "$lib/format";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Table from "$ui/Table.svelte";
  import Choices from "./Choices.svelte";
  import { Edit } from "./edit.svelte";
  import EditCell from "./EditCell.svelte";
  import EditDialog from "./EditDialog.svelte";
  import Field from "./Field.svelte";
  import { percent } from "./notations";
  import { blankHoldOut, holdOuts, type HoldOut } from "./policies";

  let { rows, actionNames, refresh }: { rows: HoldOut[]; actionNames: string[]; refresh: () => void } = $props();
  let edit = $state<Edit<HoldOut>>();

  function onclose() {
    edit = undefined;
    refresh();
  }
</script>

<Card
  title={t("Hold-outs")}
  about={t("Control groups that receive no marketing, so that marketing lift can be measured.")}
>
  {#snippet actions()}<button onclick={() => (edit = new Edit(holdOuts, blankHoldOut))}>
      {t("New hold-out")}
    </button>{/snippet}
  <Table {rows} key={holdOuts.nameOf} empty={t("There is no hold-out group, so lift can’t be measured.")}>
    {#snippet row(item)}
      <Cell label={t("Name")} wide><strong>{item.hold_out}</strong></Cell>
      <Cell label={t("Held out")} numeric value={formatShare(item.share)} />
      <Cell label={t("Suppressed actions")} value={item.actions.map(nameCode).join(", ") || t("All marketing")} />
      <EditCell name={item.hold_out} onclick={() => (edit = new Edit(holdOuts, item))} />
    {/snippet}
  </Table>
</Card>
{#if edit}
  <EditDialog
    {edit}
    {onclose}
    title={t("New hold-out")}
    consequence={t("The hold-out’s customers receive marketing again, and its lift measurement ends.")}
  >
    <div class="fields">
      {#if edit.isNew}<label>
          {t("Name")}
          <input required bind:value={edit.draft.hold_out} />
        </label>{/if}
      <Field label={t("Share of customers, %")} notation={percent} bind:value={edit.draft.share} />
    </div>
    <Choices
      label={t("Suppressed actions")}
      codes={actionNames}
      unset={t("All marketing")}
      bind:value={edit.draft.actions}
    />
    {#if !edit.isNew}<small>{t("A change ends the current lift measurement and starts a new measurement.")}</small>{/if}
  </EditDialog>
{/if}
