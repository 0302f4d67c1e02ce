import type { Query } from "$lib/address";
import { ApiError, get, post } from "$lib/api";
import { findPlace, findProduct } from "$lib/lookups";
import { t } from "$lib/translate";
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
  if (!Number.isInteger(quantity))
    throw new ApiError(422, t("The quantity of item {sku} has too many decimal places.", { sku }));
  if (product?.currency && product.currency !== query.currency?.toUpperCase())
    throw new ApiError(
      422,
      t("The item {sku} is priced in {currency}. Choose that currency.", { sku, currency: product.currency }),
    );
  return { line, sku, quantity, decimals, unit_price: product?.price ?? "1" };
}

export async function requestQuote(query: Query) {
  const lines = await Promise.all(listLineNumbers(query).map((line) => buildLine(line, query)));
  if (!lines.length) return null;
  const near = query.near ? await findPlace(query.near) : undefined;
  if (query.near && !near?.lat && !near?.lon)
    throw new ApiError(422, t("Location {place} does not exist or has no coordinates.", { place: query.near }));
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

export async function findUsualCurrency(): Promise<string> {
  const { items } = await get("/v1/products", { limit: 10 });
  return items.find((product) => product.currency)?.currency ?? "";
}
