<script lang="ts">
  import { get } from "$lib/api";
  import { fetchLocationNames } from "$lib/lookups";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import Time from "$ui/Time.svelte";
  import { explainReason } from "../orders/reasons";
  import { Feed, mergeLatest } from "./feed.svelte";

  let { feed }: { feed: Feed } = $props();
  const limit = 8;
  const earlier = new Poll((consistency) => get("/v1/decisions", { limit, consistency }), { everyMs: 30_000 });
  const listed = $derived(earlier.value?.items.map((item) => ({ ...item, served_by: item.chosen })) ?? []);
  const latest = $derived(
    mergeLatest([...feed.entries.slice(0, limit), ...listed], (entry) => entry.id)
      .sort((a, b) => Date.parse(b.time ?? "") - Date.parse(a.time ?? ""))
      .slice(0, limit),
  );

  // The feed carries no names.
  $effect(() => fetchLocationNames(feed.entries.slice(0, limit).flatMap((entry) => entry.served_by)));

  // A row must not move away from under the pointer or the focus.
  let held = $state.raw<typeof latest>();
  const holdRows = () => (held ??= latest.length ? latest : undefined);
  const releaseRows = () => (held = undefined);
</script>

<Card title={t("Latest decisions")}>
  {#snippet actions()}{#if held}<small>{t("Paused while you hover")}</small>{/if}{/snippet}
  <div
    role="presentation"
    onpointerenter={holdRows}
    onpointerleave={releaseRows}
    onfocusin={holdRows}
    onfocusout={releaseRows}
  >
    <Loaded from={earlier}>
      <Table rows={held ?? latest} empty={t("No decisions yet. Send an order, and it appears here at once.")}>
        {#snippet row(entry)}
          <Cell label={t("Order")}><Ref kind="order" id={entry.order} /></Cell><Cell label={t("Outcome")}>
            <Badge code={entry.outcome} />
          </Cell><Cell label={t("Fulfilled by")}><Ref kind="place" id={entry.served_by} /></Cell><Cell
            label={t("Why")}
            wide
            value={explainReason(entry.because)}
          /><Cell label={t("Time")} wide numeric><Time at={entry.time} /></Cell>{/snippet}
      </Table>
    </Loaded>
  </div>
</Card>
