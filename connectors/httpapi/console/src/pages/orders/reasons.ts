import type { Schemas } from "$lib/api";
import { formatMoney, formatQuantity, formatSentence } from "$lib/format";

export type Decision = Schemas["Decision"]["decision"];
type Terms = Decision["cost"]["terms"];

const reasons = new Map(
  Object.entries({
    "no stock known": "No place has ever had this item.",
    "nothing to promise": "No place had any free to promise.",
    short: "Too few were free to promise.",
    "taken by others": "Other orders got the stock first.",
    "no answer in time": "The stock could not be reserved in time.",
    rejected: "The place has rejected this order, or has lost it.",
    moved_away: "The order was to leave this place.",
    not_named: "A person has chosen another place.",
    capacity: "The place can send no more parcels in time.",
    acceptance: "The place rejects orders too often.",
    confidence: "The stock figure is too doubtful. A count would help.",
    late: "The goods would come later than promised.",
    closed: "The place does not open in time.",
    deleted: "The place has been deleted.",
    store_closed: "The store of the pickup is closed or deleted.",
    closed_for_days: "It is closed for days, and other places have enough.",
    no_distance: "It has no coordinates, and other places have enough.",
    no_service: "No delivery service goes from there to the customer.",
    no_rate: "The exchange rate for the place’s costs is missing.",
    other_store: "The customer collects at another store.",
    incomplete: "A pickup needs one store that has everything.",
    packed_elsewhere: "The goods are already packed at another place.",
    low_service_score: "Its service score is low, and other places have enough.",
    "bundle incomplete": "Another part of the bundle is lacking.",
    "equal cost, later name": "It costs the same, and comes later in the alphabet.",
  }),
);

/** Says why a line was not served, or a place not chosen. */
export function explainReason(reason: string): string {
  if (/^\S+: -?[\d.]+ to promise/.test(reason)) return `At ${reason}.`; // begins with an id, whose case must stay

  return (
    reasons.get(reason) ??
    formatSentence(
      reason
        .replace(/^(?:rule|pool|franchise):(.+)/, "the policy’s rule “$1” forbids it")
        .replace(
          /^dearer by ([\d.]+)/,
          (_, amount: string) => `it costs ${Number(amount) < 0.005 ? "slightly" : formatMoney(amount)} more`,
        )
        .replace(/^fills (\d+) of (\d+) alone/, "alone it could serve only $1 of the order’s $2 units"),
    )
  );
}

const termNames: [keyof Terms, string][] = [
  ["shipping", "Shipping"],
  ["handling", "Handling"],
  ["split", "Extra parcels"],
  ["capacity", "Workload"],
  ["acceptance", "Risk of rejection"],
  ["rules", "Policy rules"],
  ["opportunity", "Opportunity"],
];

/** The parts of a cost, always in the same order, so that each has the same colour in every bar. */
export function listTerms(terms: Terms) {
  return termNames.map(([term, name]) => ({ name, size: Number(terms[term]), text: formatMoney(terms[term]) }));
}

type Place = Schemas["Stock"]["places"][number];
type Holding = Pick<Place, "on_hand" | "atp" | "reserved" | "withheld" | "safety_stock"> & { not_found?: number };

/** Says what a place has, and what keeps that from being promised. */
export function describeHolding(stock: Holding, decimals = 0): string {
  if (stock.on_hand <= 0) return "none in stock";
  const safety = Math.min(stock.safety_stock, stock.on_hand - stock.reserved - stock.withheld);
  const shares = Object.entries({
    free: stock.atp,
    promised: stock.reserved,
    "held back": stock.withheld,
    "not found": stock.not_found ?? 0,
    "kept as safety stock": safety,
  })
    .filter(([, quantity]) => quantity > 0)
    .map(([name, quantity]) => `${formatQuantity(quantity, decimals)} ${name}`);
  return `${formatQuantity(stock.on_hand, decimals)} in stock: ${shares.join(", ") || "none free"}`;
}
