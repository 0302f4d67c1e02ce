<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Badge from "$ui/Badge.svelte";
  import Card from "$ui/Card.svelte";
  import Loaded from "$ui/Loaded.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";

  const orders = new Poll((consistency) => get("/v1/orders", { state: ["failed"], limit: 3, consistency }));
</script>

<Card title={t("Failed orders")}>
  {#snippet actions()}<a href={linkTo("orders", "", { state: "failed" })}>{t("Show all")}</a>{/snippet}
  <Loaded from={orders}>
    <ul class="divided">
      {#each orders.value?.items ?? [] as order (order.order)}<li class="inline spread">
          <div class="inline">
            <Ref kind="order" id={order.order} /><Badge code={order.states.length > 1 ? "partly_failed" : "failed"} />
          </div>
          <small><Time at={order.placed} /></small>
        </li>{:else}<li class="muted">{t("No order has failed.")}</li>{/each}
    </ul>
  </Loaded>
</Card>
