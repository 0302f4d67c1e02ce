import { linkTo } from "$lib/address";
import { get, type Path } from "$lib/api";
import { findCustomerId, isSearchable, searchLocations, searchStaff } from "$lib/lookups";
import { nameLocation, nameStaff } from "$lib/names";
import { nameProduct, noteProducts } from "$lib/products";
import { findLink, type RefKind } from "$lib/references";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { identifierTypes } from "$lib/words";

export interface Match {
  kind: string;
  text: string;
  link: string | (() => Promise<string>);
}

/**
 * Finds the things whose id begins with the text, and items, locations and staff by their name.
 * An e-mail address, +… or KIND:… is put into no address.
 */
export async function findMatches(text: string): Promise<Match[]> {
  if (!text || !session.isRetail) return [];
  const customers = /^\+|[:@]/.test(text) && session.allows("/v1/actions", "post") ? [matchCustomer(text)] : [];
  if (/^\+|@/.test(text) || identifierTypes.some((type) => text.startsWith(`${type}:`))) return customers;
  const query = { prefix: text, limit: 5, consistency: "stale" } as const;
  const sources: [RefKind, Path, () => Promise<string[]>][] = [
    ["order", "/v1/orders", async () => (await get("/v1/orders", query)).items.map((item) => item.order)],
    ["item", "/v1/stock", async () => (await get("/v1/stock", query)).items.map((item) => item.sku)],
    ["item", "/v1/products", () => findByName(text)],
    ["place", "/v1/locations", () => searchLocations(text, query.limit)],
    ["staff", "/v1/staff", () => searchStaff(text, query.limit)],
    ["campaign", "/v1/campaigns", async () => (await get("/v1/campaigns", query)).items.map((item) => item.campaign)],
  ];
  if (text.startsWith("d-"))
    sources.push([
      "decision",
      "/v1/decisions",
      async () => (await get("/v1/decisions", query)).items.map((item) => item.id),
    ]);
  if (/^c-[0-9a-f]{24}$/.test(text)) sources.push(["customer", "/v1/customers/{type}/{value}", async () => [text]]);
  const searches = sources
    .filter(([kind, path]) => session.allows(path) && findLink(kind, text))
    .map(async ([kind, , list]) => (await list()).map((id) => matchId(kind, id)));
  const found = (await Promise.all(searches)).flat();
  // An item may be found both by its SKU and by its name.
  const matches: Match[] = [...new Map(found.map((match) => [match.link, match])).values(), ...customers];
  if (found.some((match) => match.kind === "item") && session.allows("/v1/stock") && isSearchable(text))
    matches.push({
      kind: "search",
      text: t("All products with “{text}” in their name", { text }),
      link: linkTo("stock", "", { view: "products", words: text }),
    });
  // The lists above may be some seconds behind, but the page of orders is not.
  if (session.allows("/v1/orders"))
    matches.push({
      kind: "search",
      text: t("All orders that begin with “{text}”", { text }),
      link: linkTo("orders", "", { prefix: text }),
    });
  return matches;
}

async function findByName(text: string): Promise<string[]> {
  if (!isSearchable(text)) return [];
  const { items } = await get("/v1/products", { words: [text], limit: 8, consistency: "stale" });
  noteProducts(Object.fromEntries(items.map((product) => [product.sku, { ...product, name: product.name ?? "" }])));
  return items.map((product) => product.sku);
}

const namers: Partial<Record<RefKind, (id: string) => string>> = {
  item: nameProduct,
  place: nameLocation,
  staff: nameStaff,
};

function matchId(kind: RefKind, id: string): Match {
  const name = namers[kind]?.(id);
  return { kind, text: name && name !== id ? `${name} (${id})` : id, link: findLink(kind, id) ?? "" };
}

function matchCustomer(text: string): Match {
  const [, type = text.includes("@") ? "email" : "phone", value = text] = /^(\w+):\s*(.*)$/.exec(text) ?? [];
  return {
    kind: "customer",
    text: t("Find by {type}: {value}", { type, value }),
    link: async () => linkTo("customers", await findCustomerId(type, value)),
  };
}
