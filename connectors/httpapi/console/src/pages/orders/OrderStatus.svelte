<!-- @component Says that an order is on hold or cancelled. -->
<script lang="ts">
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";
  import VerifiedAuthor from "$ui/VerifiedAuthor.svelte";
  import { isCancelled, type Order } from "./serving";

  let { order }: { order: Order } = $props();
  const hasShipped = $derived(order.lines.some((line) => line.shipped > 0));
</script>

{#if order.hold}
  {const { author, reason } = $derived(order.hold)}
  <Notice tone="info" title={t("This order is on hold")}>
    <!-- Some tokens may not know who has put it on hold, or why. -->
    {#if author}
      <p>{t("{author} put the order on hold: {reason}", { author, reason })}</p>
      <VerifiedAuthor author={order.hold.verified_author} />
    {/if}
  </Notice>
{:else if isCancelled(order)}
  <Notice tone="neutral" title={hasShipped ? t("The rest of this order is cancelled") : t("This order is cancelled")} />
{/if}
