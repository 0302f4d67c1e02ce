<!-- @component The first and the last day of `route.period`. -->
<script lang="ts">
  import { t } from "$lib/translate";
  import Filter from "./Filter.svelte";

  /** `label` names the first day. It can say which of an item's times is meant. */
  let { label = t("From") }: { label?: string } = $props();
</script>

<Filter name="from" {label} type="date" />
<Filter name="to" label={t("To")} type="date" />
