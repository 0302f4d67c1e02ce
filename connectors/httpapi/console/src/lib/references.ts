import { linkTo } from "./address";
import type { Path } from "./api";
import { session } from "./session.svelte";

/** For each kind of id: the section that shows it, and the operation which that needs. */
const targets = {
  order: ["orders", "/v1/orders/{order}"],
  decision: ["decisions", "/v1/decisions/{id}"],
  item: ["stock", "/v1/stock/{sku}"],
  place: ["places", "/v1/locations"],
  count: ["counts", "/v1/counts/{session}"],
  customer: ["customers", "/v1/customers/{type}/{value}"],
  alert: ["alerts", "/v1/alerts/{id}"],
  staff: ["staff", "/v1/staff"],
  agent: ["agents", "/v1/agents/{id}"],
  contact: ["service", "/v1/contacts"],
  receipt: ["receipts", "/v1/sales"],
  campaign: ["campaigns", "/v1/campaigns/{campaign}"],
  letter: ["dead-letters", "/v1/dead-letters/{id}"],
  policy: ["policies", "/v1/policies/{name}"],
} satisfies Record<string, [string, Path]>;

export type RefKind = keyof typeof targets;

/** Returns nothing if the token may not open the page. */
export function findLink(kind: RefKind, id: string): string | undefined {
  const [section, path] = targets[kind];
  return session.allows(path) && (session.isRetail || kind === "letter") ? linkTo(section, id) : undefined;
}

/** Abbreviates the long ids that the cluster makes up. */
export function shortenId(id: string): string {
  return /^[a-z]+-[0-9a-f]{24,}$/.test(id) ? `${id.slice(0, 6)}…${id.slice(-5)}` : id;
}
