import { finishSignIn, forgetAccount } from "./account";
import { get, sendRequest, toError, type Path, type Schemas } from "./api";
import { route } from "./route.svelte";

type Scope = "any" | "own" | "none";
interface Access {
  open?: boolean;
  roles?: string[];
  also?: string[];
  locations?: Scope;
  /** An operation without it refuses a token that is limited to brands. */
  brands?: Scope;
}
type Operations = Partial<
  Record<Path, Record<string, { "x-access": Access; "x-access-by-type"?: Record<string, Access> }>>
>;

/** What this node offers, and what the token may do of that. */
class Session {
  caller = $state.raw<Schemas["TokenBody"]>();
  needsToken = $state(false);
  signInFault = $state.raw<Error>();
  title = "Anabranch";
  #operations: Operations = {};

  async open() {
    addEventListener("tokenrefused", () => (this.needsToken = true), { once: true });
    await finishSignIn().catch((error) => (this.signInFault = toError(error)));
    route.hash = location.hash;
    const caller = await get("/v1/token");
    const api: { info: { title: string }; paths: Operations } = await (await sendRequest("/openapi.json")).json();
    this.title = api.info.title;
    this.#operations = api.paths;
    this.caller = caller;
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
    return "/v1/quotes" in this.#operations;
  }

  hasRole = (role: string) => [this.caller?.roles, this.caller?.implied_roles].flat().some((own) => own === role);

  hasPlace = (place: string) => this.caller?.locations?.includes(place) ?? true;

  allows(path: Path, method = "get"): boolean {
    return this.#passes(this.#operations[path]?.[method]?.["x-access"]);
  }

  allowsEvent(type: string): boolean {
    return this.#passes(this.#operations["/v1/events"]?.post?.["x-access-by-type"]?.[type]);
  }

  #passes(access?: Access): boolean {
    if (!access || (access.locations === "none" && this.caller?.locations)) return false;
    if (this.caller?.brands && !access.open && (access.brands ?? "none") === "none") return false;
    return (access.roles?.some(this.hasRole) ?? true) && (access.also ?? []).every(this.hasRole);
  }
}

export const session = new Session();
