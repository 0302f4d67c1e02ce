<!-- @component A modal window, which is open for as long as it is rendered. -->
<script lang="ts">
  import XIcon from "@lucide/svelte/icons/x";
  import type { Snippet } from "svelte";
  import { t } from "$lib/translate";

  let { title, onclose, children }: { title: string; onclose: () => void; children: Snippet } = $props();
  let dialog = $state<HTMLDialogElement>();

  $effect(() => {
    dialog?.showModal();
    // A second press of Enter must destroy nothing.
    dialog?.querySelector<HTMLElement>(".destructive:focus + button")?.focus();
  });

  /** Nobody would see what comes of a write whose form is gone. */
  const isWriting = () => Boolean(dialog?.querySelector("form[aria-busy=true]"));
</script>

<dialog aria-label={title} bind:this={dialog} oncancel={(event) => isWriting() && event.preventDefault()} {onclose}>
  <div class="stack padded">
    <h2>{title}</h2>
    {@render children()}
  </div>
  <!-- It comes last, so that the first field gets the focus. -->
  <button type="button" aria-label={t("Close")} onclick={() => isWriting() || dialog?.close()}>
    <XIcon size={16} />
  </button>
</dialog>

<style>
  dialog {
    container-type: inline-size;
    width: min(600px, 100vw - 24px);
    max-width: none;
    margin: auto;
    padding: 0;
    scroll-padding-bottom: 130px; /* a focused field must not lie under the fault and the buttons of a Form */
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
    color: var(--text);
    box-shadow: var(--shadow-raised);
  }
  dialog::backdrop {
    background: light-dark(rgb(0 0 0 / 45%), rgb(0 0 0 / 70%));
  }
  h2 {
    padding-right: 40px;
  }
  button {
    position: absolute;
    top: 10px;
    right: 10px;
    border: none;
  }
</style>
