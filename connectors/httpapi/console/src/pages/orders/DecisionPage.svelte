<!-- @component Leads from a decision's id to its order. -->
<script lang="ts">
  import { linkTo } from "$lib/address";
  import { get } from "$lib/api";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Loaded from "$ui/Loaded.svelte";
  import Page from "$ui/Page.svelte";

  let { id }: { id: string } = $props();
  const answer = new Poll(() => get("/v1/decisions/{id}", { id }), { everyMs: 0 });
  $effect(() => {
    if (answer.value) location.replace(linkTo("orders", answer.value.order, { decision: id }));
  });
</script>

<Page title={t("Decision")}><Loaded from={answer}>{t("Opening the order…")}</Loaded></Page>
