import { linkTo } from "$lib/address";
import { get } from "$lib/api";
import { findCustomerId } from "$lib/lookups";
import { findLink, type RefKind } from "$lib/references";
import { session } from "$lib/session.svelte";
import { identifierTypes } from "$lib/words";

export interface Match {
  kind: string;
  text: string;
  link: string | (() => Promise<string>);
}

/** Finds the things whose id begins with the text. An e-mail address, +… or KIND:… is put into no address. */
export async function findMatches(text: string): Promise<Match[]> {
  if (!text || !session.isRetail) return [];
  const customers = /^\+|[:@]/.test(text) && session.allows("/v1/actions", "post") ? [matchCustomer(text)] : [];
  if (/^\+|@/.test(text) || identifierTypes.some((type) => text.startsWith(`${type}:`))) return customers;
  const query = { prefix: text, limit: 5, consistency: "stale" } as const;
  const sources: [RefKind, () => Promise<string[]>][] = [
    ["order", async () => (await get("/v1/orders", query)).items.map((item) => item.order)],
    ["item", async () => (await get("/v1/stock", query)).items.map((item) => item.sku)],
    ["place", async () => (await get("/v1/locations", query)).items.map((item) => item.location)],
    ["staff", async () => (await get("/v1/staff", query)).items.map((item) => item.staff)],
    ["campaign", async () => (await get("/v1/campaigns", query)).items.map((item) => item.campaign)],
  ];
  if (text.startsWith("d-"))
    sources.push(["decision", async () => (await get("/v1/decisions", query)).items.map((item) => item.id)]);
  if (/^c-[0-9a-f]{24}$/.test(text)) sources.push(["customer", async () => [text]]);
  const searches = sources
    .filter(([kind]) => findLink(kind, text))
    .map(async ([kind, list]) => (await list()).map((id) => ({ kind, text: id, link: findLink(kind, id) ?? "" })));
  const matches: Match[] = [...(await Promise.all(searches)).flat(), ...customers];
  // The lists above may be some seconds behind, but the page of orders is not.
  if (session.allows("/v1/orders"))
    matches.push({
      kind: "search",
      text: `All orders that begin with “${text}”`,
      link: linkTo("orders", "", { prefix: text }),
    });
  return matches;
}

function matchCustomer(text: string): Match {
  const [, type = text.includes("@") ? "email" : "phone", value = text] = /^(\w+):\s*(.*)$/.exec(text) ?? [];
  return {
    kind: "customer",
    text: `Find by ${type}: ${value}`,
    link: async () => linkTo("customers", await findCustomerId(type, value)),
  };
}
