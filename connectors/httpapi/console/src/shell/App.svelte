<script lang="ts">
  import { toError } from "$lib/api";
  import { route } from "$lib/route.svelte";
  import { session } from "$lib/session.svelte";
  import { theme } from "$lib/theme.svelte";
  import { t } from "$lib/translate";
  import Failure from "$ui/Failure.svelte";
  import Shell from "./Shell.svelte";
  import SignIn from "./SignIn.svelte";

  const opening = session.open();
  $effect.pre(() => {
    document.documentElement.dataset.theme = theme.name;
  });
</script>

<svelte:window onhashchange={() => (route.hash = location.hash)} />
{#await opening}<p class="padded muted" role="progressbar" aria-label={t("Loading")}>{t("Connecting to the node…")}</p>
{:then}{#if session.needsToken}<SignIn />{:else}<Shell />{/if}
{:catch error}{#if session.needsToken}<SignIn />{:else}<Failure
      error={toError(error)}
      retry={() => location.reload()}
    />
    {#if session.hasToken}<p class="padded">
        <button onclick={() => session.changeToken()}>{t("Sign out")}</button>
      </p>{/if}{/if}{/await}
