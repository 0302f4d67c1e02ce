<script lang="ts">
  import type { Snippet } from "svelte";

  interface Props {
    title?: string;
    about?: string;
    actions?: Snippet;
    children: Snippet;
  }
  let { title, about, actions, children }: Props = $props();
</script>

<section aria-label={title} tabindex="-1">
  {#if title}<header class="inline spread">
      <div>
        <h2>{title}</h2>
        {#if about}<small>{about}</small>{/if}
      </div>
      {@render actions?.()}
    </header>{/if}
  {@render children()}
</section>

<style>
  section {
    container-type: inline-size;
    overflow: clip;
    scroll-margin-top: calc(var(--header) + var(--gap));
    outline: none;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface);
    box-shadow: var(--shadow);
  }
  header {
    padding: 12px var(--gap);
    border-bottom: 1px solid var(--line);
  }
  div {
    flex: 1 1 160px;
    min-width: 0;
  }
</style>
