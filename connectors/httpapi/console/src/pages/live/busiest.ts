import { get } from "$lib/api";
import { findPlace } from "$lib/lookups";
import { session } from "$lib/session.svelte";
import { type Flow, keptOrders } from "./feed.svelte";
import type { Site } from "./layout";

export const maxPlaces = 24;

function rankPlaces(orders: Flow[]): string[] {
  const mentions = orders.flatMap((order) => [order.location, ...order.served_by]).filter(Boolean);
  const count = (place: string) => mentions.filter((name) => name === place).length;
  return [...new Set(mentions)].sort((a, b) => count(b) - count(a));
}

/**
 * Returns a function that reads the latest orders, and the places that are busiest with them. The first page of places
 * is all that a small shop has. Of a chain, each further place that is drawn is looked up once.
 */
export function createFlowReader() {
  const described = new Map<string, Site>();

  return async (consistency: "linearizable" | "stale") => {
    const [orders, firstPage] = await Promise.all([
      session.allows("/v1/orders") ? get("/v1/orders", { limit: keptOrders, consistency }) : { items: [] },
      get("/v1/locations", { limit: maxPlaces, consistency }),
    ]);
    for (const place of firstPage.items) described.set(place.location, place);

    async function describePlace(location: string): Promise<Site> {
      const place = described.get(location) ?? (firstPage.next ? await findPlace(location, "stale") : undefined);
      if (place) described.set(location, place);
      return place ?? { location, kind: "", city: "", lat: 0, lon: 0 };
    }

    const ids = [...new Set([...rankPlaces(orders.items), ...firstPage.items.map((place) => place.location)])];
    return {
      orders: orders.items,
      places: await Promise.all(ids.slice(0, maxPlaces).sort().map(describePlace)),
      hasMore: Boolean(firstPage.next) || ids.length > maxPlaces,
    };
  };
}
