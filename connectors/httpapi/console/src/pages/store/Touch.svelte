<!-- @component Makes text and controls large enough for somebody who stands, and has one hand free. -->
<script lang="ts">
  import type { Snippet } from "svelte";

  let { children }: { children: Snippet } = $props();
</script>

<div class="stack">{@render children()}</div>

<style>
  div {
    --text-small: 0.8rem;
    --text-body: 0.94rem;
    --text-heading: 1.05rem;
    font-size: var(--text-body);
  }
  div :global(:is(button, .button, select, input:not([type="checkbox"], [type="radio"]))) {
    min-width: 44px;
    min-height: 44px;
  }
  /* Cards side by side have headings of one height, with or without a control. */
  div :global(section > header) {
    min-height: 61px;
    padding-block: 8px;
  }
  @media (width < 600px) {
    div :global(form .primary) {
      flex: 1;
    }
  }
  div :global(dialog h2) {
    padding-block: 4px;
  }
  /* A label that is the touch target of its checkbox or radio button. */
  div :global(.choice) {
    display: flex;
    align-items: center;
    gap: 10px;
    min-height: 44px;
    color: var(--text);
    font-size: var(--text-body);
    font-weight: 400;
    overflow-wrap: anywhere;
  }
  div :global(.choice input) {
    flex: none;
  }
  div :global(fieldset) {
    min-width: 0;
    padding: 0;
    border: none;
  }
  div :global(legend) {
    padding: 0;
    color: var(--muted);
    font-size: var(--text-small);
    font-weight: 500;
  }
</style>
