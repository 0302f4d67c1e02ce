<!-- @component Fields and the button that sends them. If that fails, it says why and keeps what was typed. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { ApiError, toError } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { hasStatus } from "$lib/request";
  import { toast } from "$lib/toast.svelte";
  import Notice from "./Notice.svelte";

  interface Props {
    /** The text of the button. */
    submit: string;
    /** Writes, and returns the sentence that says what came of it, if the page does not show that. */
    run: () => Promise<string | undefined>;
    disabled?: boolean;
    /** The write removes something for good. */
    destructive?: boolean;
    /** Further buttons. */
    actions?: Snippet;
    children?: Snippet;
  }
  let { submit, run, disabled = false, destructive = false, actions, children }: Props = $props();
  let busy = $state(false);
  let fault = $state("");
  /** Such a fault is outdated once a field changes. A warning of overwriting or of a lost answer is not. */
  let isAboutFields = false;

  function oninput() {
    if (isAboutFields) fault = "";
  }

  /** A double click must not pass over the warning that its first click has brought. */
  function onclick(event: MouseEvent) {
    if (event.detail > 1) event.preventDefault();
  }

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    busy = true;
    fault = "";
    try {
      const text = await run();
      if (text) Object.assign(toast, { text, failed: false });
    } catch (error) {
      fault = formatSentence(toError(error).message);
      isAboutFields = !(error instanceof ApiError) || hasStatus(error, 400) || hasStatus(error, 422);
    }
    busy = false;
  }
</script>

<form class="stack" aria-busy={busy} {onsubmit} {oninput}>
  {@render children?.()}
  <div class="stack foot">
    {#if fault}<Notice tone="bad" title={fault} />{/if}
    <div class="inline">
      <button class={["primary", { destructive }]} disabled={busy || disabled} {onclick}>{submit}</button>
      <!-- Once a removal is on its way, no button may offer to keep the thing. -->
      {#if !(destructive && busy)}{@render actions?.()}{/if}
    </div>
  </div>
</form>

<style>
  /* A dialog that has to scroll keeps its buttons and its fault in view. */
  :global(dialog) .foot {
    position: sticky;
    bottom: 0;
    margin: 0 calc(-1 * var(--gap)) calc(-1 * var(--gap));
    padding: 12px var(--gap);
    border-top: 1px solid var(--line);
    background: var(--surface);
  }
</style>
