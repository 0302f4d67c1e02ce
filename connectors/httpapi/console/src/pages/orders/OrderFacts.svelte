<script lang="ts">
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import { deadlineNames, rankRisks } from "./risks";
  import type { Order } from "./serving";

  let { order }: { order: Order } = $props();
</script>

<Card title={t("Details")}>
  <Facts>
    <Fact label={t("Channel")}>{nameCode(order.origin.channel)}</Fact><Fact label={t("Ordering location")}>
      <Ref kind="place" id={order.origin.location} />
    </Fact>
    {#if order.origin.staff}<Fact label={t("Taken by")}>
        <Ref kind="staff" id={order.origin.staff} />
      </Fact>{/if}
    {#if order.pickup}<Fact label={t("Pickup at")}><Ref kind="place" id={order.pickup.location} /></Fact><Fact
        label={t("Collect by")}
      >
        <Time at={order.pickup.collect_by} />
      </Fact>{:else}<Fact label={t("Destination region")}>{order.destination?.region || "–"}</Fact>{/if}
    <Fact label={t("Promised by")}><Time at={order.promised_by} /></Fact>
    {#each order.deadlines ?? [] as deadline, index (index)}
      <Fact label={deadlineNames[deadline.step] ?? nameCode(deadline.step)}>
        <Time at={deadline.due} />
        <p><Ref kind="place" id={deadline.location} /></p>
      </Fact>
    {/each}
    {#if order.risks?.length}<Fact label={t("At risk")}>
        {#each rankRisks(order.risks) as { code, text } (code)}<p>{text}</p>{/each}
      </Fact>{/if}
  </Facts>
</Card>
