// Signing in with a company's account. The tab keeps all state, so any node may answer any step.
import { ApiError, askNode, hasStatus } from "./request";
import { t } from "./translate";

interface Attempt {
  state: string;
  verifier: string;
  hash: string;
}
interface Issued {
  token: string;
  expires_in: number;
  refresh_token?: string;
}
/** Times are on this machine's clock, which may differ from the provider's. */
interface Account {
  refreshToken?: string;
  renewAt: number;
  expiresAt: number;
  /** The node's message, if it rate-limited the last renewal. */
  throttled?: string;
}

const retryMs = 5_000;
/** A token with less time left may expire on its way. */
const marginMs = 2_000;
const redirectUri = location.origin + location.pathname;
let renewal: Promise<void> | undefined;

const load = <T>(key: string): T | null => JSON.parse(sessionStorage.getItem(key) ?? "null");
const store = (key: string, value: Attempt | Account) => sessionStorage.setItem(key, JSON.stringify(value));
export const hasAccount = () => load("account") !== null;

async function takeStep<T>(step: string, body: object): Promise<T> {
  const init = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  return (await askNode(`/sign-in/${step}`, init)).json();
}

/** Leaves for the provider's page. */
export async function startSignIn() {
  const { url, state, verifier } = await takeStep<{ url: string; state: string; verifier: string }>("start", {
    redirect_uri: redirectUri,
    ask_again: localStorage.getItem("askAgain") !== null,
  });
  store("attempt", { state, verifier, hash: location.hash });
  location.assign(url);
}

/** Redeems the provider's answer if the address holds one, and returns to the view at which the sign-in began. */
export async function finishSignIn() {
  const answer = new URLSearchParams(location.search);
  if (!answer.has("state") || !(answer.has("code") || answer.has("error"))) return;
  const attempt = load<Attempt>("attempt");
  sessionStorage.removeItem("attempt");
  history.replaceState(null, "", redirectUri + (attempt?.hash ?? ""));
  if (attempt?.state !== answer.get("state")) throw new Error(t("This sign-in was not started in this tab."));

  // If this account is refused, the person must be able to choose another.
  localStorage.setItem("askAgain", "");
  if (answer.has("error"))
    throw new Error(
      answer.get("error_description") ?? t("The response was {answer}.", { answer: answer.get("error") ?? "" }),
    );
  const grant = { redirect_uri: redirectUri, code: answer.get("code"), verifier: attempt.verifier };
  keepTokens(await takeStep("finish", grant));
  localStorage.removeItem("askAgain");
}

function keepTokens(issued: Issued) {
  const lifeMs = issued.expires_in * 1000;
  sessionStorage.setItem("token", issued.token);
  store("account", {
    refreshToken: issued.refresh_token,
    renewAt: Date.now() + lifeMs / 2,
    expiresAt: Date.now() + lifeMs,
  });
}

/** The provider's own session goes on, so without `askAgain` the next person at this machine would inherit it. */
export function forgetAccount() {
  if (hasAccount()) localStorage.setItem("askAgain", "");
  sessionStorage.removeItem("account");
}

/** Renews the token after half of its life. While it is good, no request waits for the provider. */
export async function renewIfDue() {
  const account = load<Account>("account");
  if (!account?.refreshToken) return;
  // A refresh token may work only once, so requests share one renewal.
  if (Date.now() >= account.renewAt) renewal ??= renewTokens(account).finally(() => (renewal = undefined));
  if (Date.now() >= account.expiresAt - marginMs) await renewal;
}

/** The error to show for an expired token while its renewal is rate-limited. That does not end the sign-in. */
export function findThrottledRenewal(): ApiError | undefined {
  const message = load<Account>("account")?.throttled;
  return message === undefined ? undefined : new ApiError(429, message);
}

/** A failure shows only once the token has expired. The person may sign out meanwhile. */
async function renewTokens(account: Account) {
  try {
    const issued = await takeStep<Issued>("renew", { refresh_token: account.refreshToken });
    if (hasAccount()) keepTokens(issued);
  } catch (error) {
    console.warn("The sign-in was not renewed.", error);
    const refreshToken = hasStatus(error, 401, 403) ? undefined : account.refreshToken;
    const throttled = error instanceof ApiError && error.status === 429 ? error.message : undefined;
    if (hasAccount()) store("account", { ...account, refreshToken, throttled, renewAt: Date.now() + retryMs });
  }
}
