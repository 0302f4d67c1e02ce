import { allowMissing, get, post } from "./api";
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

/** Asks by POST, which keeps the identifier out of addresses, and so out of the logs of proxies. */
export async function findCustomerId(type: string, value: string): Promise<string> {
  const answer = await post("/v1/actions", { body: { customer: { type, value } } }).catch(allowMissing);
  if (!answer?.customer)
    throw new Error(t("No customer has this identifier. Check the identifier’s type and spelling."));
  return answer.customer;
}
