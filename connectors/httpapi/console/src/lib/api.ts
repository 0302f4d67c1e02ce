import { findThrottledRenewal, renewIfDue } from "./account";
import type { components, paths } from "./openapi";
import { noteNames } from "./names";
import { ApiError, askNode, hasStatus, readBody } from "./request";

export { ApiError };

export type Schemas = components["schemas"];
export type Path = keyof paths;
type Method = "get" | "post";
type Json<T> = { content: { "application/json": T } };
type Present<T> = [NonNullable<T>] extends [never] ? unknown : NonNullable<T>;

export type Answer<P extends Path, M extends Method = "get"> = paths[P][M] extends { responses: { 200: Json<infer T> } }
  ? T
  : never;
export type ItemOf<P extends Path> = Answer<P> extends { items: (infer T)[] } ? T : never;
/** The parameters of an operation's path and query, in one object. */
type Params<P extends Path, M extends Method> = paths[P][M] extends { parameters: { path?: infer A; query?: infer B } }
  ? Present<A> & Present<B>
  : never;
export type Body<P extends Path> = paths[P]["post"] extends { requestBody?: Json<infer T> } ? T : never;

export function buildAddress(path: Path, params: unknown): string {
  const query = new URLSearchParams();
  let address: string = path;
  for (const [name, value] of Object.entries(params ?? {})) {
    const values = [value ?? ""].flat().map(String).filter(Boolean);
    const [key = ""] = values;
    if (!path.includes(`{${name}}`)) {
      for (const each of values) query.append(name, each);
    } else if ([".", "..", "/"].includes(key)) {
      // These keys can't stand in a path, so the API takes them in the query.
      address = address.replace(`{${name}}`, "-");
      query.set("key", key);
    } else {
      address = address.replace(`{${name}}`, encodeURIComponent(key));
    }
  }
  return query.size ? `${address}?${query}` : address;
}

/** Asks the node with the tab's token. */
export async function sendRequest(address: string, init: RequestInit = {}): Promise<Response> {
  await renewIfDue();
  const throttled = findThrottledRenewal();
  const headers = new Headers(init.headers);
  const token = sessionStorage.getItem("token");
  if (token) headers.set("Authorization", `Bearer ${token}`);
  return askNode(address, { ...init, headers }).catch((error) => {
    if (hasStatus(error, 401) && throttled) throw throttled;
    if (hasStatus(error, 401)) dispatchEvent(new Event("tokenrefused"));
    throw error;
  });
}

async function readAnswer(response: Response) {
  const answer = await readBody(response);
  noteNames(answer);
  return answer;
}

export async function get<P extends Path>(path: P, params?: Params<P, "get">): Promise<Answer<P>> {
  return readAnswer(await sendRequest(buildAddress(path, params)));
}

export async function post<P extends Path>(
  path: P,
  { body, params, key }: { body?: Body<P>; params?: Params<P, "post">; key?: string },
): Promise<Answer<P, "post">> {
  const headers = { "Content-Type": "application/json", ...(key && { "Idempotency-Key": key }) };
  const init = { method: "POST", headers, body: JSON.stringify(body) };
  return readAnswer(await sendRequest(buildAddress(path, params), init));
}

/** For `catch`, where having nothing is an ordinary answer. */
export function allowMissing(error: unknown): null {
  if (error instanceof ApiError && error.status === 404) return null;
  throw error;
}

export function toError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
