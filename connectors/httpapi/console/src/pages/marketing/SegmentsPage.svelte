<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";
  import Table from "$ui/Table.svelte";
  import { Edit } from "./edit.svelte";
  import EditCell from "./EditCell.svelte";
  import { blankSegment, segments, type Segment } from "./policies";
  import SegmentDialog from "./SegmentDialog.svelte";

  const policy = new Poll((consistency) => get("/v1/policies/{name}", { name: "segments", consistency }));
  let edit = $state.raw<Edit<Segment>>();

  function onclose() {
    edit = undefined;
    void policy.refresh();
  }

  const describeConsent = ({ purpose, medium, brand }: Segment) =>
    [nameCode(purpose), nameCode(medium), brand].filter(Boolean).join(" · ");
</script>

<Page title={t("Segments")} about={t("Groups of customers who meet a condition.")}>
  {#snippet actions()}
    <a class="button" href={linkTo("reports", "segments")}>{t("Count members")}</a>
    <a class="button" href={linkTo("reports", "segment-sales")}>{t("See revenue")}</a>
    <button class="primary" onclick={() => (edit = new Edit(segments, blankSegment))}>{t("New segment")}</button>
  {/snippet}
  {#if edit}<SegmentDialog {edit} {onclose} />{/if}
  <Card>
    <Loaded from={policy}>
      {#snippet children({ current })}
        <Table rows={current.segments?.declared ?? []} key={segments.nameOf} empty={t("There is no segment yet.")}>
          {#snippet row(item)}
            <Cell label={t("Segment")} wide>
              <strong>{item.segment}</strong>
              {#if item.live}<Badge tone="info" text={t("Sent to other systems")} />{/if}
            </Cell>
            <Cell label={t("Condition")} wide><code>{item.when}</code></Cell>
            <Cell label={t("Required consent")} value={describeConsent(item)} />
            <EditCell name={item.segment} onclick={() => (edit = new Edit(segments, item))} />
          {/snippet}
        </Table>
      {/snippet}
    </Loaded>
  </Card>
</Page>
