<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";

  /** Without an id, it is this month's credit of whoever holds the token. */
  let { id }: { id?: string } = $props();

  function findMonthStart() {
    const now = new Date();
    return `${now.getFullYear()}-${String(now.getMonth() + 1).padStart(2, "0")}-01`;
  }

  const answer = new Poll(
    (consistency) =>
      (id
        ? get("/v1/staff/{id}", { id, consistency })
        : get("/v1/guide/credit", { from: findMonthStart(), consistency })
      ).catch(allowMissing),
    { everyMs: 30_000 },
  );
  const roles = [
    ["originator", t("Made the sale")],
    ["assister", t("Assisted")],
    ["fulfiller", t("Fulfilled the order")],
    ["service", t("Customer service")],
  ] as const;
</script>

<Card
  title={id ? t("Attributed sales") : t("Your attributed sales this month")}
  about={answer.value?.points
    ? t("Also {count, plural, one {# point} other {# points}} for new contacts and saved sales.", {
        count: answer.value.points,
      })
    : ""}
>
  <Loaded from={answer}>
    {#each answer.value?.credit ?? [] as credit, index (index)}<Facts>
        <Fact
          label={t("Since {day}", { day: credit.from })}
          figure={formatMoney(credit.amount, credit.currency)}
        /><Fact label={t("Towards the store target")} figure={formatMoney(credit.offline, credit.currency)} /><Fact
          label={t("Towards the online target")}
          figure={formatMoney(credit.online, credit.currency)}
        />
      </Facts>
      <BarChart
        bars={roles.map(([role, name]) => ({
          name,
          size: Number(credit.roles[role]),
          text: formatMoney(credit.roles[role], credit.currency),
        }))}
      />
    {:else}<Empty
        text={id
          ? t("No sales have been attributed. Attribution starts only after “anabranch policy enable credit”.")
          : t("No sales have been attributed to you this month.")}
      />{/each}
  </Loaded>
</Card>
