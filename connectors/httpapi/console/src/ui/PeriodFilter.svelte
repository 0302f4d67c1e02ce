<!-- @component The first and the last day of `route.period`. -->
<script lang="ts">
  import { t } from "$lib/translate";
  import Filter from "./Filter.svelte";
</script>

<Filter name="from" label={t("From")} type="date" />
<Filter name="to" label={t("To")} type="date" />
