import type { Schemas } from "./api";
import { sumBy } from "./format";

/** What is on the way. The API lists the deliveries that have a date; other transfers are only in a place's sum. */
export function listInbound(stock?: Schemas["Stock"] | null): Schemas["Stock"]["inbound"] {
  if (!stock) return [];
  const undated = stock.places.map(({ location, pool, in_transit }) => {
    const dated = stock.inbound.filter(
      (each) => each.location === location && each.pool === pool && !each.supplier_order,
    );
    return { location, pool, arrives: null, quantity: in_transit - sumBy(dated, (each) => each.quantity) };
  });
  return [...stock.inbound, ...undated.filter((each) => each.quantity > 0)];
}
