<!-- @component The figures that the reports of offers and of their groups share. -->
<script lang="ts">
  import { formatShare } from "$lib/format";
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";
  import type { OfferRow } from "./offers.svelte";

  let { row }: { row: OfferRow } = $props();
</script>

<Cell label={t("Offers")} value={Number(row.offers)} />
<Cell label={t("Responses")} value={Number(row.responses)} />
<Cell label={t("Predicted rate")} value={row.predicted_rate && formatShare(row.predicted_rate)} numeric />
<Cell label={t("Observed rate")} value={row.observed_rate && formatShare(row.observed_rate)} numeric />
