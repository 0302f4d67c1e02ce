<!-- @component Where the archive is, and how far behind. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatRounded, sumBy } from "$lib/format";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Time from "$ui/Time.svelte";

  let { archive }: { archive: Schemas["ArchiveBody"] } = $props();
  const waitingBytes = $derived(sumBy(archive.logs ?? [], (log) => log.spool_bytes));
</script>

<Card title={t("Archive")} about={t("Snapshots and logs, from which the cluster can be restored to any second.")}>
  <Facts>
    <Fact label={t("Stored at")}>{archive.url}</Fact>
    <Fact label={t("Behind by")}>
      {t("{count, plural, one {# second} other {# seconds}}", { count: Math.round(archive.lag_seconds) })}
    </Fact>
    <Fact label={t("Pending upload")}>
      {waitingBytes < 2 ** 20
        ? t("{size} KiB", { size: formatRounded(Math.ceil(waitingBytes / 2 ** 10)) })
        : t("{size} MiB", { size: formatRounded(waitingBytes / 2 ** 20) })}
    </Fact>
    <Fact label={t("Newest snapshot")}>
      {#if archive.snapshot}<Time at={archive.snapshot} />{/if}
      {#if !archive.restorable}
        <Badge tone="warn" text={archive.snapshot ? t("Log gap since then") : t("None known")} />
      {/if}
    </Fact>
    <Fact label={t("Retention")}>
      {t("{count, plural, one {# day} other {# days}}", { count: archive.retention_days })}
    </Fact>
    <Fact label={t("Encrypted")}>{archive.encrypted ? t("Yes") : t("No")}</Fact>
  </Facts>
</Card>
