<script lang="ts">
  import { session } from "$lib/session.svelte";

  const logo = new URL("./logo.svg", import.meta.url).href;
</script>

<div class="inline">
  <img src={logo} alt="" width="26" height="26" />
  <strong>{session.title}</strong>
</div>

<style>
  strong {
    font-size: var(--text-heading);
    letter-spacing: -0.01em;
  }
</style>
