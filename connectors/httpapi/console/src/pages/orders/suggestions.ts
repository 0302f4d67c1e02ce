import { get } from "$lib/api";
import { formatProduct } from "$lib/products";

export interface Suggestion {
  id: string;
  text: string;
}

const few = { limit: 10, consistency: "stale" } as const;

export async function suggestPlaces(prefix: string): Promise<Suggestion[]> {
  const { items } = await get("/v1/locations", { prefix, ...few });
  return items.map((place) => ({ id: place.location, text: place.name || place.city }));
}

export async function suggestProducts(prefix: string): Promise<Suggestion[]> {
  const { items } = await get("/v1/products", { prefix, ...few });
  return items.map((product) => ({ id: product.sku, text: formatProduct(product) }));
}
