import { allowMissing, get, post } from "./api";

// Reference data can be listed by prefix, but not read by key. Other ids can begin the same, or differ only in case.
const limit = 200;

export async function findProduct(sku: string) {
  return (await get("/v1/products", { prefix: sku, limit })).items.find((product) => product.sku === sku);
}

export async function findPlace(id: string) {
  return (await get("/v1/locations", { prefix: id, limit })).items.find((place) => place.location === id);
}

export async function findEmployee(id: string) {
  return (await get("/v1/staff", { prefix: id, limit })).items.find((employee) => employee.staff === id);
}

/** Asks by POST, which keeps the identifier out of addresses, and so out of the logs of proxies. */
export async function findCustomerId(type: string, value: string): Promise<string> {
  const answer = await post("/v1/actions", { body: { customer: { type, value } } }).catch(allowMissing);
  if (!answer?.customer) throw new Error("No customer has this identifier. Check its kind and its spelling.");
  return answer.customer;
}

/** A list finds ids only by their start. This reads its pages until one has the very id. */
export async function findExact<T>(
  readPage: (after?: string) => Promise<{ items: T[]; next?: string }>,
  isWanted: (item: T) => boolean,
): Promise<{ items: T[] }> {
  let page = await readPage();
  while (page.next && !page.items.some(isWanted)) page = await readPage(page.next);
  return { items: page.items.filter(isWanted) };
}
