<script lang="ts">
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Fact from "$ui/Fact.svelte";
  import Facts from "$ui/Facts.svelte";
  import Ref from "$ui/Ref.svelte";
  import Time from "$ui/Time.svelte";
  import type { Decision } from "./reasons";

  let { deliveries }: { deliveries: Decision["deliveries"] } = $props();
</script>

{#if deliveries?.length}<Card title={t("Promise")}>
    {#each deliveries as delivery, index (index)}<Facts>
        <Fact
          label={delivery.service
            ? t("By {service} from", { service: delivery.service })
            : delivery.ships_by
              ? t("Sent from")
              : t("Pickup at")}
        >
          <Ref kind="place" id={delivery.location} />
        </Fact><Fact label={delivery.ready_at ? t("Ready at") : t("Arrives by")}>
          <Time at={delivery.ready_at ?? delivery.arrives_by} />
        </Fact>
      </Facts>{/each}
  </Card>{/if}
