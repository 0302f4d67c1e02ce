import type { Query } from "$lib/address";
import { ApiError, get, post } from "$lib/api";
import { findPlace, findProduct } from "$lib/lookups";
import { salesChannels } from "$lib/words";

/** The form's fields are item1, quantity1, item2 and so on. */
export function listLineNumbers(query: Query): number[] {
  return Object.keys(query)
    .filter((name) => /^item\d+$/.test(name))
    .map((name) => Number(name.slice(4)));
}

async function buildLine(line: number, query: Query) {
  const sku = query[`item${line}`] ?? "";
  const product = await findProduct(sku);
  const decimals = product?.decimals ?? 0;
  const quantity = Number((Number(query[`quantity${line}`] ?? 1) * 10 ** decimals).toFixed(3));
  if (!Number.isInteger(quantity)) throw new ApiError(422, `The item ${sku} is not sold in such fractions.`);
  if (product?.currency && product.currency !== query.currency?.toUpperCase())
    throw new ApiError(422, `The item ${sku} is priced in ${product.currency}. Choose that currency.`);
  return { line, sku, quantity, decimals, unit_price: product?.price ?? "1" };
}

export async function requestQuote(query: Query) {
  const lines = await Promise.all(listLineNumbers(query).map((line) => buildLine(line, query)));
  if (!lines.length) return null;
  const near = query.near ? await findPlace(query.near) : undefined;
  const quote = await post("/v1/quotes", {
    body: {
      lines,
      currency: query.currency?.toUpperCase() ?? "",
      channel: salesChannels.find((channel) => channel === query.channel) ?? "own_online",
      destination: near && { lat: near.lat, lon: near.lon, region: near.region },
    },
  });
  return {
    ...quote,
    lines: quote.lines.map((line) => ({ ...line, decimals: lines.find((asked) => asked.sku === line.sku)?.decimals })),
  };
}

export async function loadQuoteChoices() {
  const [products, places] = await Promise.all([
    get("/v1/products", { limit: 200 }),
    get("/v1/locations", { limit: 1000 }),
  ]);
  return { products: products.items, places: places.items.filter((place) => place.lat || place.lon) };
}
