import type { Schemas } from "$lib/api";
import { sumBy } from "$lib/format";
import type { Decision } from "./reasons";

export type Order = Schemas["Order"];
type Line = Order["lines"][number];

/** Where an order's units are reserved, and what it costs to serve them from there. */
export interface Serving {
  places: string[];
  /** The decisions that hold its units. It is missing if one is no longer kept, or their currencies differ. */
  decisions?: Decision[];
  /** One of them has also priced units that have left it since. */
  isOverstated: boolean;
  /** How many lines have units that are owed, and that no place holds. */
  unplacedLines: number;
}

export const isUnplaced = (line: Line) => !line.without_stock && line.failed + line.expired + line.backordered > 0;

/** Whether the order has goods that are neither shipped nor cancelled. */
export const hasOpenUnits = (order: Order) =>
  order.lines.some((line) => line.waiting > 0 || line.parts.length > 0 || isUnplaced(line));

/** Whether a cancellation has ended the order. Some of its goods may have shipped. */
export const isCancelled = (order: Order) =>
  !hasOpenUnits(order) && order.lines.some((line) => !line.without_stock && line.cancelled > (line.substituted ?? 0));

export function describeServing(order: Order): Serving {
  const parts = order.lines.flatMap((line) => line.parts);
  const attempts = new Set(parts.map((part) => part.attempt));
  const decisions = order.decisions.filter((decision) => attempts.has(decision.attempt));
  const isKnown = decisions.length === attempts.size && new Set(decisions.map(({ cost }) => cost.currency)).size <= 1;
  const holdsUnits = (attempt: number, location: string) =>
    parts.some((part) => part.attempt === attempt && part.location === location);
  return {
    places: [...new Set(parts.map((part) => part.location))].sort(),
    decisions: isKnown ? decisions : undefined,
    isOverstated:
      order.lines.some((line) => line.parts.length > 0 && line.shipped + line.cancelled > 0) ||
      decisions.some(({ attempt, places }) =>
        places.some((place) => place.chosen && !holdsUnits(attempt, place.location)),
      ),
    unplacedLines: order.lines.filter(isUnplaced).length,
  };
}

/** A cancellation frees all that is reserved, so it needs no preview by the node. */
export const cancelled: Serving = { places: [], decisions: [], isOverstated: false, unplacedLines: 0 };

export const sumCost = (decisions: Decision[]) => sumBy(decisions, ({ cost }) => Number(cost.total));

/** The currency of costs, which need not be that of the order's prices. */
export const findCostCurrency = (order: Order) => order.decisions.at(-1)?.cost.currency ?? order.currency;
