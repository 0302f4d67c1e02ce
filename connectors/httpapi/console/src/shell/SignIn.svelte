<script lang="ts">
  import { hasAccount, startSignIn } from "$lib/account";
  import { allowMissing, toError } from "$lib/api";
  import { formatSentence } from "$lib/format";
  import { askNode } from "$lib/request";
  import { session } from "$lib/session.svelte";
  import { t } from "$lib/translate";
  import Notice from "$ui/Notice.svelte";
  import Entrance from "./Entrance.svelte";

  let token = $state("");
  let isMalformed = $state(false);
  let hasProvider = $state(false);
  let isLeaving = $state(false);

  const showFault = (error: unknown) => (session.signInFault = toError(error));
  askNode("/sign-in")
    .then(() => (hasProvider = true), allowMissing)
    .catch(showFault);

  async function leaveForProvider() {
    isLeaving = true;
    await startSignIn().catch(showFault);
    isLeaving = false;
  }

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    isMalformed = !/^[!-~]+$/.test(token.trim()); // no request could carry it, so the node could not refuse it
    if (!isMalformed) session.changeToken(token.trim());
  }
</script>

<Entrance>
  <form class="stack" {onsubmit}>
    <h1>{t("Sign in")}</h1>
    {#if session.signInFault}
      <Notice tone="bad" title={t("You could not be signed in")}>
        <p>{formatSentence(session.signInFault.message)}</p>
        <p>{t("If the problem persists, contact your administrator.")}</p>
      </Notice>
    {:else if hasAccount()}
      <Notice tone="info" title={t("Your session has expired")}>
        <p>{t("Sign in again to continue.")}</p>
      </Notice>
    {/if}
    {#if hasProvider}
      <button type="button" class="primary" disabled={isLeaving} onclick={leaveForProvider}>
        {t("Sign in with your company account")}
      </button>
    {/if}
    <p class="muted">
      {hasProvider
        ? t("Or ask your administrator for a token. The token is stored until you close this tab.")
        : t("Ask your administrator for a token. The token is stored until you close this tab.")}
    </p>
    {#if (session.hasToken && !hasAccount()) || isMalformed}<Notice
        tone="bad"
        title={t("This node does not recognise that token")}
      >
        <p>{t("Check that you have copied the whole token, and nothing else.")}</p>
      </Notice>{/if}
    <label>
      {t("Token")}
      <input type="password" autocomplete="current-password" required bind:value={token} />
    </label>
    <button class={{ primary: !hasProvider }}>{hasProvider ? t("Sign in with the token") : t("Sign in")}</button>
  </form>
</Entrance>
