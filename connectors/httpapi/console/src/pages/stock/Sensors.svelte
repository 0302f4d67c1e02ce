<!-- @component What a location has learned about its RFID readers and its POS. -->
<script lang="ts">
  import { allowMissing, get, type Schemas } from "$lib/api";
  import { formatDuration, formatShare, formatSignal, formatTime } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Cell from "$ui/Cell.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Notice from "$ui/Notice.svelte";
  import Ref from "$ui/Ref.svelte";
  import Table from "$ui/Table.svelte";
  import Time from "$ui/Time.svelte";

  let { place }: { place: string } = $props();
  const answer = new Poll((consistency) =>
    get("/v1/sensors/{location}", { location: place, consistency }).catch(allowMissing),
  );

  /** The node rounds to seconds, so “0 ms” would claim too much. */
  const formatDelay = (microseconds: number) => (microseconds ? formatDuration(microseconds) : t("Under 1 s"));

  function describeWait({ alert_wait_us, pos_offline_since }: Schemas["Sensors"]): string {
    if (pos_offline_since) return t("Alerts on hold");
    return alert_wait_us ? formatDuration(alert_wait_us) : t("No wait");
  }

  function describeClock(offset: number): string {
    const duration = formatDuration(Math.abs(offset));
    if (offset === 0) return t("On time");
    return offset > 0 ? t("{duration} fast", { duration }) : t("{duration} slow", { duration });
  }
</script>

<Loaded from={answer}>
  {#snippet children(sensors)}
    {#if sensors}
      {#if sensors.pos_offline_since}
        <Notice tone="warn" title={t("The POS appears to be offline")}>
          {t("Goods have left without a sale since {time}. Theft alerts are on hold.", {
            time: formatTime(sensors.pos_offline_since),
          })}
        </Notice>
      {/if}
      <Card title={t("Learned from this location’s data")}>
        <Facts>
          <Fact label={t("Read rate")} figure={sensors.counts ? formatShare(sensors.read_rate) : "–"}>
            {t("{count, plural, one {# count} other {# counts}}", { count: sensors.counts })}
          </Fact>
          <Fact label={t("POS delay")} figure={sensors.matched_sales ? formatDelay(sensors.pos_delay_us) : "–"}>
            {t("{count, plural, one {# matched sale} other {# matched sales}}", { count: sensors.matched_sales })}
          </Fact>
          <Fact
            label={t("POS clock")}
            figure={sensors.matched_sales ? describeClock(sensors.pos_clock_offset_us) : "–"}
          />
          <Fact label={t("Wait for late sales")} figure={describeWait(sensors)} />
          <Fact
            label={t("Theft alerts withdrawn")}
            figure={sensors.alerted_tags ? formatShare(sensors.withdrawn_share) : "–"}
          >
            {t("{count, plural, one {# alerted tag} other {# alerted tags}}", { count: sensors.alerted_tags })}
          </Fact>
          <Fact label={t("Tags near an exit")} figure={sensors.near_exit_total} />
        </Facts>
      </Card>
      <Card
        title={t("Exits")}
        about={t(
          "A signal is the peak RSSI (-60 dBm if the reader reports none), plus 3 dB for each doubling of the reads.",
        )}
      >
        <Table rows={sensors.exits} key={(exit) => exit.zone} empty={t("No exit has read a tag yet.")}>
          {#snippet row(exit)}
            <Cell label={t("Zone")} wide value={exit.zone} />
            <Cell label={t("Paid passages")} value={exit.paid} />
            <Cell label={t("Usual signal")} numeric value={formatSignal(exit.usual_signal_dbm)} />
            <Cell label={t("Ignored below")} numeric value={formatSignal(exit.ignored_below_dbm)} />
          {/snippet}
        </Table>
      </Card>
      <Card
        title={t("Tags near an exit")}
        about={sensors.near_exit_total
          ? t("An exit keeps reading these unsold goods. Move them further from the door.")
          : undefined}
      >
        <Table
          rows={sensors.near_exit}
          key={({ tag }) => tag.epc}
          partial={sensors.near_exit.length < sensors.near_exit_total}
          empty={t("No tag sits near an exit.")}
        >
          {#snippet row({ tag, zone, sightings, since, last })}
            <Cell label={t("Item")} wide><Ref kind="item" id={tag.sku} /></Cell>
            <Cell label={t("Tag")} wide><code>{tag.epc}</code></Cell>
            <Cell label={t("Zone")} value={zone} />
            <Cell label={t("Sightings")} value={sightings} />
            <Cell label={t("Since")}><Time at={since} /></Cell>
            <Cell label={t("Last reported")}><Time at={last} /></Cell>
          {/snippet}
        </Table>
      </Card>
    {:else}
      <Card>
        <Empty text={t("Nothing has been learned here yet. Finish a count, or set up a reader at an exit.")} />
      </Card>
    {/if}
  {/snippet}
</Loaded>
