<script lang="ts">
  import { toError } from "$lib/api";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { theme } from "$lib/theme.svelte";
  import { t } from "$lib/translate";
  import Failure from "$ui/Failure.svelte";
  import Entrance from "./Entrance.svelte";
  import Shell from "./Shell.svelte";
  import SignIn from "./SignIn.svelte";

  const opening = session.open();
  $effect.pre(() => {
    document.documentElement.dataset.theme = theme.name;
  });
</script>

<svelte:window onhashchange={() => (route.hash = location.hash)} />
{#await opening}
  <div class="late">
    <Entrance>
      <p class="muted" role="progressbar" aria-label={t("Loading")}>{t("Connecting to the node…")}</p>
    </Entrance>
  </div>
{:then}
  {#if session.needsToken}<SignIn />{:else}<Shell />{/if}
{:catch error}
  {#if session.needsToken}
    <SignIn />
  {:else}
    <Entrance>
      <Failure error={toError(error)} retry={() => location.reload()} />
      {#if session.hasToken}<button onclick={() => session.changeToken()}>{t("Sign out")}</button>{/if}
    </Entrance>
  {/if}
{/await}

<style>
  /* A node mostly answers at once, and the card would only flash. Nothing moves, so this overrides the rule for reduced motion. */
  .late {
    animation: appear 0s 400ms backwards !important;
  }
  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
