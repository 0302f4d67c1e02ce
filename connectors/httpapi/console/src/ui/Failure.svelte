<script lang="ts">
  import { ApiError } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { t } from "$lib/translate";
  import Notice from "./Notice.svelte";

  let { error, retry, outdated = false }: { error: Error; retry: () => void; outdated?: boolean } = $props();

  const advice: Record<number, string> = {
    0: t("Check your network, or open the console of another node."),
    403: t("Sign in with a token that has this permission."),
    404: t("Check the spelling. The record may also be past its retention period."),
    422: t("Correct your input."),
    429: t("The node is busy. Wait a moment."),
  };
  const status = $derived(error instanceof ApiError ? error.status : 500);
</script>

<div class="padded">
  <Notice
    tone={outdated ? "warn" : "bad"}
    title={outdated ? t("This may be out of date") : status === 404 ? t("Not found") : t("This could not be loaded")}
  >
    <p>{formatSentence(error.message)} {advice[status] ?? t("If the problem persists, contact your administrator.")}</p>
    <button onclick={retry}>{t("Try again")}</button>
  </Notice>
</div>

<style>
  /* A page or a form has margins of its own. */
  :global(.stack) > div {
    padding: 0;
  }
</style>
