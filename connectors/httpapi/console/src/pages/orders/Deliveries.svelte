<script lang="ts">
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import type { Decision } from "./reasons";

  let { deliveries }: { deliveries: Decision["deliveries"] } = $props();
</script>

{#if deliveries?.length}<Card title="Promise">
    {#each deliveries as delivery, index (index)}<Facts>
        <Fact label={delivery.service ? `By ${delivery.service} from` : delivery.ships_by ? "Sent from" : "Pickup at"}>
          <Ref kind="place" id={delivery.location} />
        </Fact><Fact label={delivery.ready_at ? "Ready at" : "Arrives by"}>
          <Time at={delivery.ready_at ?? delivery.arrives_by} />
        </Fact>
      </Facts>{/each}
  </Card>{/if}
