<!-- @component How to correct faulty master data, and the records that it concerns. -->
<script lang="ts">
  import type { Schemas } from "$lib/api";
  import { t } from "$lib/translate";
  import Card from "$ui/Card.svelte";
  import Ref from "$ui/Ref.svelte";

  let { fault }: { fault: NonNullable<Schemas["Alert"]["master_data"]> } = $props();

  const remedies: Record<string, string> = {
    shared_gtin: t("Keep the GTIN on the product that you sell. Resend the others with their own GTIN or without one."),
    shared_gln: t("Keep the GLN on one location. Resend the others with their own GLN or without one."),
    survey_beacon_unknown: t("Register each beacon at this location, or resend the survey with corrected ids."),
    survey_signal_invalid: t("Resend the survey with negative values. Omit a beacon where it was not received."),
  };
</script>

<Card title={t("How to correct it")} about={remedies[fault.kind] ?? fault.remedy}>
  <ul class="divided">
    {#each fault.names as name (name)}<li>
        {#if fault.kind === "shared_gtin"}<Ref kind="item" id={name} />
        {:else if fault.kind === "shared_gln"}<Ref kind="place" id={name} />
        {:else}<code>{name}</code>{/if}
      </li>{/each}
  </ul>
</Card>
