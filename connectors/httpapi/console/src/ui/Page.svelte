<script lang="ts">
  import type { Snippet } from "svelte";
  import { session } from "$lib/session.svelte";

  interface Props {
    title: string;
    about?: string;
    actions?: Snippet;
    children: Snippet;
  }
  let { title, about, actions, children }: Props = $props();
</script>

<svelte:head><title>{title} · {session.title}</title></svelte:head>
<header class="inline spread">
  <div>
    <h1>{title}</h1>
    {#if about}<p class="muted">{about}</p>{/if}
  </div>
  <div class="inline">{@render actions?.()}</div>
</header>
{@render children()}

<style>
  header {
    row-gap: 10px;
  }
  p {
    margin-top: 4px;
  }
</style>
