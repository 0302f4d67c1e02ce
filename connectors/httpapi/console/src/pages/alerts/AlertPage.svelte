<script lang="ts">
  import { get } from "$lib/api";
  import { formatRounded, formatShare } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t, translateSentence } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Moment from "$ui/Moment.svelte";
  import Page from "$ui/Page.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import Acknowledge from "./Acknowledge.svelte";
  import ExitEvidence from "./ExitEvidence.svelte";
  import MasterDataFault from "./MasterDataFault.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(
    async (consistency) => {
      // Only the list puts an alert into words.
      const [alert, list] = await Promise.all([
        get("/v1/alerts/{id}", { id, consistency }),
        get("/v1/alerts", { prefix: id, consistency }),
      ]);
      return { ...alert, summary: list.items[0] };
    },
    { personal: true },
  );
  const summary = $derived(answer.value?.summary);

  function describeWithdrawal(reason: string): string {
    const texts: Record<string, string> = {
      sold: t("The goods were sold, shipped or transferred"),
      seen_again: t("The goods were seen in the store again"),
      pos_online: t("Sales are arriving from the POS again"),
      explained: t("The departures were not unpaid after all"),
      replaced: t("A newer alert replaces this one"),
      corrected: t("The master data has been corrected"),
    };
    return texts[reason] ?? nameCode(reason);
  }
</script>

<Page title={nameCode(summary?.kind ?? "alert")} about={summary && translateSentence(summary.message)}>
  {#snippet actions()}{#if summary?.state === "open"}<Acknowledge alert={id} ondone={answer.refresh} />{/if}{/snippet}
  <Loaded from={answer}>
    {#snippet children(alert)}
      <Card>
        <Facts>
          <Fact label={t("State")}><Badge code={summary?.state ?? alert.state} /></Fact><Fact label={t("Raised")}>
            <Time at={alert.time} />
          </Fact>
          {#if summary?.location}<Fact label={t("Location")}><Ref kind="place" id={summary.location} /></Fact>{/if}
          {#if alert.stock?.zone}<Fact label={t("Zone")}>{alert.stock.zone}</Fact>{/if}
          {#if alert.stock?.kind === "count_incomplete"}<Fact label={t("Count")}>
              <Ref kind="count" id={alert.stock.document} />
            </Fact>{/if}
          {#if summary?.sku}<Fact label={t("Item")}><Ref kind="item" id={summary.sku} /></Fact>{/if}
          {#if summary?.customer}<Fact label={t("Customer")}><Ref kind="customer" id={summary.customer} /></Fact>{/if}
          {#if summary?.staff}<Fact label={t("Employee")}><Ref kind="staff" id={summary.staff} /></Fact>{/if}
          {#if alert.offer?.probability}<Fact label={t("Chosen with probability")}>
              {formatShare(alert.offer.probability)}
            </Fact>{/if}
          {#if alert.withdrawal_reason}<Fact label={t("Withdrawn because")}>
              {describeWithdrawal(alert.withdrawal_reason)}
            </Fact>{/if}
          {#if alert.outcome}<Fact label={t("Outcome")}>{nameCode(alert.outcome)}</Fact>{/if}
        </Facts>
      </Card>
      {#if alert.master_data && !alert.withdrawal_reason}<MasterDataFault fault={alert.master_data} />{/if}
      {#if alert.stock?.places.length}<Card title={t("Locations with stock at the time")}>
          <ul class="divided">
            {#each alert.stock.places as place, index (index)}<li class="inline spread">
                <Ref kind="place" id={place.location} />
                {#if place.closed}<Badge tone="warn" text={t("Closed")} />{/if}
              </li>{/each}
          </ul>
        </Card>{/if}
      {#if alert.stock?.gate?.evidence}<ExitEvidence evidence={alert.stock.gate.evidence} />{/if}
      {#if alert.stock?.gate?.tags.length}<Card title={t("Goods at the gate")}>
          <ul class="divided">
            {#each alert.stock.gate.tags as tag, index (index)}<li class="inline spread">
                <Ref kind="item" id={tag.sku} />
                <code>{tag.epc}</code>
              </li>{/each}
          </ul>
        </Card>{/if}
      {#if alert.offer && summary?.customer}<Card title={t("Notified")}>
          <ol class="padded">
            {#each [{ time: alert.time, to: alert.offer.to }, ...alert.levels] as { time, to }, index (index)}<Moment
                title={nameCode(to.role || to.medium)}
                at={time}
              >
                <Ref kind="staff" id={to.staff} />
              </Moment>{/each}
          </ol>
        </Card>{/if}
      {#if alert.candidates.length}<Card
          title={t("Why this action")}
          about={t("The priority of each action that was considered.")}
        >
          <BarChart
            bars={alert.candidates.map(({ action, fate, score }) => ({
              name: `${nameCode(action)} · ${nameCode(fate)}`,
              size: Number(score.priority),
              text: formatRounded(score.priority),
            }))}
          />
        </Card>{/if}
    {/snippet}
  </Loaded>
</Page>
