<script lang="ts">
  import { t } from "$lib/translate";
  import Cell from "$ui/Cell.svelte";

  let { name, onclick }: { name: string; onclick: () => void } = $props();
</script>

<Cell label={t("Edit")} controls numeric wide>
  <button aria-label={t("Edit {name}", { name })} {onclick}>{t("Edit")}</button>
</Cell>
