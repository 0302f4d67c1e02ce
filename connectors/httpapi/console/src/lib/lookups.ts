import { allowMissing, get, post } from "./api";
import { nameLocation } from "./names";
import { session } from "./session.svelte";
import { t } from "./translate";

/**
 * Reference data can be listed by prefix, but not read by key. The list is sorted by id, so the wanted item is the
 * first, unless the ids of others differ from it in case.
 */
async function findById<T>(
  id: string,
  readPage: (query: { prefix: string; after?: string; limit: number }) => Promise<{ items: T[]; next?: string }>,
  readId: (item: T) => string,
): Promise<T | undefined> {
  let page = await readPage({ prefix: id, limit: 1 });
  while (page.next && page.items.every((item) => readId(item) < id))
    page = await readPage({ prefix: id, after: page.next, limit: 200 });
  return page.items.find((item) => readId(item) === id);
}

export function findProduct(sku: string) {
  return findById(
    sku,
    (query) => get("/v1/products", query),
    (product) => product.sku,
  );
}

export function findPlace(id: string, consistency?: "linearizable" | "stale") {
  return findById(
    id,
    (query) => get("/v1/locations", { ...query, consistency }),
    (place) => place.location,
  );
}

export function findCampaign(id: string) {
  return findById(
    id,
    (query) => get("/v1/campaigns", query),
    (campaign) => campaign.campaign,
  );
}

export function findEmployee(id: string) {
  return findById(
    id,
    (query) => get("/v1/staff", query),
    (employee) => employee.staff,
  );
}

/** The node refuses a search without a word, or with too many. */
export const isSearchable = (text: string) => /[\p{L}\p{N}]/u.test(text) && text.length <= 100;

/** Returns the ids that begin with a text, and then those whose names have its words. */
async function searchIds(
  text: string,
  limit: number,
  listIds: (query: { prefix?: string; words?: string[]; limit: number; consistency: "stale" }) => Promise<string[]>,
): Promise<string[]> {
  const found = await Promise.all([
    listIds({ prefix: text, limit, consistency: "stale" }),
    isSearchable(text) ? listIds({ words: [text], limit, consistency: "stale" }) : [],
  ]);
  return [...new Set(found.flat())];
}

export async function searchLocations(text: string, limit = 10): Promise<string[]> {
  if (!session.allows("/v1/locations")) return [];
  return searchIds(text, limit, async (query) => (await get("/v1/locations", query)).items.map((one) => one.location));
}

export async function searchStaff(text: string, limit = 10): Promise<string[]> {
  if (!session.allows("/v1/staff")) return [];
  return searchIds(text, limit, async (query) => (await get("/v1/staff", query)).items.map((one) => one.staff));
}

const askedLocations = new Set<string>();

/** Fetches the names of locations that no answer has mentioned, such as those of the live feed. Each is asked once. */
export function fetchLocationNames(ids: string[]) {
  if (!session.allows("/v1/locations")) return;
  for (const id of ids) {
    if (nameLocation(id) !== id || askedLocations.has(id)) continue;
    askedLocations.add(id);
    // After a failure the id stands in for the name, until the location is shown again.
    findPlace(id, "stale").catch(() => askedLocations.delete(id));
  }
}

/** Asks by POST, which keeps the identifier out of addresses, and so out of the logs of proxies. */
export async function findCustomerId(type: string, value: string): Promise<string> {
  const answer = await post("/v1/actions", { body: { customer: { type, value } } }).catch(allowMissing);
  if (!answer?.customer)
    throw new Error(t("No customer has this identifier. Check the identifier’s type and spelling."));
  return answer.customer;
}
