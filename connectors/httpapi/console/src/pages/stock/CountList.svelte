<script lang="ts">
  import { get } from "$lib/api";
  import { formatReadRate } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { route } from "$lib/route.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  let { places }: { places: string[] } = $props();
  const counts = new Poll((consistency) =>
    get("/v1/counts", { ...route.paging, ...route.period, location: places, consistency }),
  );
</script>

<List
  from={counts}
  key={(count) => count.session}
  empty={t("No count matches. A count appears here when a store starts one with its RFID reader.")}
>
  {#snippet row(count)}
    <Cell label={t("Count")} wide><Ref kind="count" id={count.session} /></Cell><Cell label={t("Location")}>
      <Ref kind="place" id={count.location} />
    </Cell><Cell label={t("State")}>
      <Badge code={count.status} text={count.status === "open" ? t("In progress") : undefined} />
      {#if count.incomplete}<Badge tone="warn" text={t("Incomplete")} />{/if}
    </Cell><Cell label={t("Started")}>
      <Time at={count.started} />
    </Cell><Cell label={t("Tags read")} value={count.tags} /><Cell
      label={t("Read rate")}
      numeric
      value={formatReadRate(count.read_rate)}
    />{/snippet}
</List>
