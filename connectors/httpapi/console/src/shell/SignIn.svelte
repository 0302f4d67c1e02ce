<script lang="ts">
  import { session } from "$lib/session.svelte";
  import Card from "$ui/Card.svelte";
  import Notice from "$ui/Notice.svelte";
  import Brand from "./Brand.svelte";

  let token = $state("");
  let isMalformed = $state(false);

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    isMalformed = !/^[!-~]+$/.test(token.trim()); // no request could carry it, so the node could not refuse it
    if (!isMalformed) session.changeToken(token.trim());
  }
</script>

<main class="padded">
  <Card>
    <form class="stack" {onsubmit}>
      <Brand />
      <h1>Sign in</h1>
      <p class="muted">Ask whoever runs the cluster for a token. It is kept until you close this tab.</p>
      {#if session.hasToken || isMalformed}<Notice tone="bad" title="This node does not know that token">
          Check that you have copied all of it, and nothing else.
        </Notice>{/if}
      <label>
        Token
        <input type="password" autocomplete="current-password" required bind:value={token} />
      </label>
      <button class="primary">Sign in</button>
    </form>
  </Card>
</main>

<style>
  main {
    max-width: 420px;
    margin: 14vh auto 0;
  }
  form {
    padding: 28px;
  }
</style>
