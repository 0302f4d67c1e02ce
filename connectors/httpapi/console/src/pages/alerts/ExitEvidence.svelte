<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { formatDuration, formatSignal } from "$lib/format";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Time from "$ui/Time.svelte";

  type Report = NonNullable<NonNullable<Schemas["Alert"]["stock"]>["gate"]>;
  let { evidence }: { evidence: NonNullable<Report["evidence"]> } = $props();

  function describeWait({ waited_us, pos_offline }: typeof evidence): string {
    const duration = formatDuration(waited_us);
    if (pos_offline) return t("{duration}, because the POS was offline", { duration });
    return waited_us ? t("{duration}, because sales may arrive late", { duration }) : t("No wait");
  }
</script>

<Card title={t("Evidence")} about={t("No sale, shipment or transfer explained these reads of the strongest tag.")}>
  <Facts>
    <Fact label={t("Passed the exit")}><Time at={evidence.time} /></Fact>
    <Fact label={t("Reads")}>{evidence.reads}</Fact>
    <Fact label={t("Peak signal")}>{formatSignal(evidence.rssi_dbm) || "–"}</Fact>
    <Fact label={t("Earlier sightings")}>{evidence.earlier_sightings}</Fact>
    <Fact label={t("Wait for late sales")}>{describeWait(evidence)}</Fact>
  </Facts>
</Card>
