import { SvelteMap } from "svelte/reactivity";
import type { Schemas } from "./api";

type Named = Pick<Schemas["ProductName"], "name" | "variant">;

/** What the answers so far have called their products, by SKU. So no page has to pass names on. */
const names = new SvelteMap<string, string>();

/** Such as “Oxford shirt, M, white”; empty for a product without a name and a variant. */
export function formatProduct({ name, variant }: Partial<Named>): string {
  return [name, ...(variant ?? []).map((option) => option.value)].filter(Boolean).join(", ");
}

export function noteProducts(products: Record<string, Named> = {}) {
  for (const [sku, product] of Object.entries(products)) names.set(sku, formatProduct(product));
}

export const nameProduct = (sku: string) => names.get(sku) ?? "";
