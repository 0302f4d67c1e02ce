import { finishSignIn, forgetAccount } from "./account";
import { get, toError, type Path, type Schemas } from "./api";
import { errorWording } from "./errors";
import { route } from "./route.svelte";

/** What this node offers, and what the token may do of that. */
class Session {
  caller = $state.raw<Schemas["TokenBody"]>();
  needsToken = $state(false);
  signInFault = $state.raw<Error>();
  title = "Anabranch";
  #rights?: Schemas["RightsBody"];

  async open() {
    addEventListener("tokenrefused", () => (this.needsToken = true), { once: true });
    await finishSignIn().catch((error) => (this.signInFault = toError(error)));
    route.hash = location.hash;
    const [caller, rights] = await Promise.all([get("/v1/token"), get("/v1/token/rights")]);
    this.title = rights.title;
    this.#rights = rights;
    this.caller = caller;
    errorWording.isPlain = () => route.section === "store" || caller.roles?.join() === "guide";
    this.signInFault = undefined;
  }

  get hasToken() {
    return sessionStorage.getItem("token") !== null;
  }

  /** Reloads the page, so that nothing that the former token has read stays in memory. */
  changeToken(token?: string) {
    forgetAccount();
    if (token) sessionStorage.setItem("token", token);
    else sessionStorage.removeItem("token");
    location.reload();
  }

  /** A user's own topology may have lists with retail's names, but with other fields. */
  get isRetail() {
    return this.#rights?.operations["POST /v1/quotes"] !== undefined;
  }

  hasRole = (role: string) => [this.caller?.roles, this.caller?.implied_roles].flat().some((own) => own === role);

  hasPlace = (place: string) => this.caller?.locations?.includes(place) ?? true;

  allows(path: Path, method = "get"): boolean {
    return this.#rights?.operations[`${method.toUpperCase()} ${path}`] ?? false;
  }

  allowsEvent(type: string): boolean {
    return this.#rights?.events[type] ?? false;
  }
}

export const session = new Session();
