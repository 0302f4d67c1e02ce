<script lang="ts">
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Cell from "$ui/Cell.svelte";
  import Time from "$ui/Time.svelte";
  import { deadlineNames, type ListedOrder } from "./risks";

  let { order }: { order: ListedOrder } = $props();
</script>

<Cell label={t("Deadline")}>
  <div>
    <Time at={order.deadline?.due} />
    {#if order.deadline}
      {const step = $derived(deadlineNames[order.deadline.step] ?? nameCode(order.deadline.step))}
      {const isMissed = $derived(Date.parse(order.deadline.due ?? "") < Date.now())}
      <small class={{ missed: isMissed }}>{isMissed ? t("Missed: {deadline}", { deadline: step }) : step}</small>
    {/if}
  </div>
</Cell>

<style>
  /* The time comes first, so that the column is sorted by it, but it is read after its label. */
  div {
    display: flex;
    flex-direction: column-reverse;
  }
  .missed {
    color: var(--bad);
  }
</style>
