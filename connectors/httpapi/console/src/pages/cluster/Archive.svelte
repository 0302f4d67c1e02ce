<!-- @component Where the archive is, and how far behind. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatCount, formatRounded, sumBy } from "$lib/format";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Time from "$ui/Time.svelte";

  let { archive }: { archive: Schemas["ArchiveBody"] } = $props();
  const waitingBytes = $derived(sumBy(archive.logs ?? [], (log) => log.spool_bytes));
</script>

<Card title="Archive" about="Snapshots and logs, from which the cluster can be restored to any second.">
  <Facts>
    <Fact label="Store">{archive.url}</Fact>
    <Fact label="Behind by">{formatCount(Math.round(archive.lag_seconds), "second")}</Fact>
    <Fact label="Waiting">{formatRounded(waitingBytes / 2 ** 20)} MiB</Fact>
    <Fact label="Newest snapshot">
      {#if archive.snapshot}<Time at={archive.snapshot} />{/if}
      {#if !archive.restorable}<Badge tone="warn" text={archive.snapshot ? "Before a gap" : "None known"} />{/if}
    </Fact>
    <Fact label="Kept for">{formatCount(archive.retention_days, "day")}</Fact>
    <Fact label="Encrypted">{archive.encrypted ? "Yes" : "No"}</Fact>
  </Facts>
</Card>
