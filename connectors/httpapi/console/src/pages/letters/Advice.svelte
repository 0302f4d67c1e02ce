<script lang="ts">
  import { t } from "$lib/translate";
  import { nameCode } from "$lib/words";
  import Notice from "$ui/Notice.svelte";
  import { explainCode } from "./advice";

  let { code }: { code: string } = $props();
  const { cause, remedy } = $derived(explainCode(code));
</script>

<Notice tone="info" title={nameCode(code)}>
  <p>{cause}</p>
  <p>
    <strong>{t("What to do:")}</strong>
    {remedy}
  </p>
</Notice>
