<!-- @component Warns of the ids that no location has. A campaign may be planned for a store that has yet to open. -->
<script lang="ts">
  import { getAbortSignal, untrack } from "svelte";
  import { Poll } from "$lib/poll.svelte";
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";
  import { describeUnknown, type LocationCheck } from "./locations";

  let { ids, check }: { ids: string[]; check: LocationCheck } = $props();

  const typingPauseMs = 500;
  const question = $derived({ ids: [...ids], superseded: getAbortSignal() });
  const unknown = new Poll(checkAfterPause, { everyMs: 0, lingers: true });

  async function checkAfterPause(): Promise<string[]> {
    const { ids, superseded } = question;
    const isTyping = ids.length > 0 && untrack(() => unknown.value) !== undefined;
    if (isTyping) await new Promise((resolve) => setTimeout(resolve, typingPauseMs));
    superseded.throwIfAborted();
    return check.listUnknown(ids);
  }
</script>

<div role="status">
  {#if unknown.error}
    <Notice tone="warn" title={t("The locations could not be checked.")} />
  {:else if unknown.value?.length}
    <Notice tone="warn" title={describeUnknown(unknown.value)}>
      <p>{t("Check the spelling. You can save anyway, for example for a store that has not opened yet.")}</p>
    </Notice>
  {/if}
</div>

<style>
  /* An empty region would leave a gap in the form. */
  div:not(:has(:global(*))) {
    position: absolute;
  }
</style>
