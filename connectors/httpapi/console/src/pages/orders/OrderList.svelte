<script lang="ts">
  import type { Answer } from "$lib/api";
  import { formatMoney } from "$lib/format";
  import { Poll } from "$lib/poll.svelte";
  import { nameCode } from "$lib/words";
  import Badge from "$ui/Badge.svelte";
  import Cell from "$ui/Cell.svelte";
  import List from "$ui/List.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  let { from }: { from: Poll<Answer<"/v1/orders">> } = $props();
</script>

<List {from} key={(order) => order.order} empty="No order matches. Clear a filter, or choose another outcome.">
  {#snippet row(order)}
    <Cell label="Order" wide><Ref kind="order" id={order.order} /></Cell>
    <Cell label="Outcome">
      <div class="inline">
        {#each new Set([...order.states, ...(order.risks ?? [])]) as code (code)}<Badge {code} />{/each}
      </div>
    </Cell>
    <Cell label="Placed"><Time at={order.placed} /></Cell><Cell label="Channel" value={nameCode(order.channel)} />
    <Cell label="Ordered at"><Ref kind="place" id={order.location} /></Cell><Cell label="Served by">
      <Ref kind="place" id={order.served_by} />
    </Cell>
    <Cell label="Amount" numeric value={formatMoney(order.amount, order.currency)} />{/snippet}
</List>
