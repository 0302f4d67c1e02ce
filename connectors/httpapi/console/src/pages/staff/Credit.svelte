<script lang="ts">
  import { allowMissing, get } from "$lib/api";
  import { formatCount, formatMoney } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import BarChart from "$ui/BarChart.svelte";
  import Card from "$ui/Card.svelte";
  import Empty from "$ui/Empty.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Loaded from "$ui/Loaded.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll((consistency) => get("/v1/staff/{id}", { id, consistency }).catch(allowMissing));
  const roles = [
    ["originator", "Made the sale"],
    ["assister", "Helped"],
    ["fulfiller", "Sent the goods"],
    ["service", "Gave service"],
  ] as const;
</script>

<Card
  title="Credit for sales"
  about={answer.value ? `Also ${formatCount(answer.value.points, "point")} for new contacts and saved sales.` : ""}
>
  <Loaded from={answer}>
    {#each answer.value?.credit ?? [] as credit, index (index)}<Facts>
        <Fact label="Since {credit.from}" figure={formatMoney(credit.amount, credit.currency)} /><Fact
          label="Towards the store target"
          figure={formatMoney(credit.offline)}
        /><Fact label="Towards the online target" figure={formatMoney(credit.online)} />
      </Facts>
      <BarChart
        bars={roles.map(([role, name]) => ({
          name,
          size: Number(credit.roles[role]),
          text: formatMoney(credit.roles[role]),
        }))}
      />
    {:else}<Empty
        text="No sale has been credited. Credit is booked only after “anabranch policy enable credit”."
      />{/each}
  </Loaded>
</Card>
