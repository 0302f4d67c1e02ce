import type { Schemas } from "./api";
import { formatQuantity } from "./format";
import { t } from "./translate";

/** The states in which the book keeps units from being promised, in the order in which they are shown. */
const states = [
  { field: "reserved", label: t("Reserved"), describe: (quantity: string) => t("{quantity} reserved", { quantity }) },
  { field: "withheld", label: t("Withheld"), describe: (quantity: string) => t("{quantity} withheld", { quantity }) },
] as const;

/** The units of one shelf, as lookups, statements and decisions give them. */
type Position = Pick<Schemas["Stock"]["places"][number], "on_hand" | "atp" | "safety_stock"> &
  Partial<Record<(typeof states)[number]["field"] | "not_found", number>>;

export function listDeductions(stock: Position) {
  return states.map((state) => ({ ...state, units: stock[state.field] ?? 0 }));
}

/** Says what a place has, and what keeps that from being promised. */
export function describeHolding(stock: Position, decimals = 0): string {
  if (stock.on_hand <= 0) return t("none in stock");
  const deductions = listDeductions(stock);
  const unclaimed = deductions.reduce((left, { units }) => left - units, stock.on_hand);
  const safety = Math.min(stock.safety_stock, unclaimed);
  const describeShare = (units: number, describe: (quantity: string) => string) =>
    units > 0 ? [describe(formatQuantity(units, decimals))] : [];
  const shares = [
    ...describeShare(stock.atp, (quantity) => t("{quantity} available", { quantity })),
    ...deductions.flatMap(({ units, describe }) => describeShare(units, describe)),
    ...describeShare(stock.not_found ?? 0, (quantity) => t("{quantity} not found", { quantity })),
    ...describeShare(safety, (quantity) => t("{quantity} kept as safety stock", { quantity })),
  ];
  return t("{quantity} on hand: {shares}", {
    quantity: formatQuantity(stock.on_hand, decimals),
    shares: shares.join(", ") || t("none available"),
  });
}
