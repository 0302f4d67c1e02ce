import type { Schemas } from "$lib/api";
import { formatMoney, formatSentence } from "$lib/format";
import { t, translateSentence } from "$lib/translate";

export type Decision = Schemas["Decision"]["decision"];
type Terms = Decision["cost"]["terms"];

const reasons = new Map(
  Object.entries({
    "no stock known": t("No location has ever stocked this item."),
    "nothing to promise": t("No location had stock available to promise."),
    short: t("Too few units were available to promise."),
    "taken by others": t("Other orders reserved the stock first."),
    "no answer in time": t("The stock could not be reserved in time."),
    rejected: t("The location rejected this order, or the order was reassigned away from it."),
    moved_away: t("The order was being moved away from this location."),
    not_named: t("Another location was chosen manually."),
    capacity: t("The location has no capacity to ship more parcels in time."),
    acceptance: t("The location rejects orders too often."),
    confidence: t("Confidence in the stock figure is too low. A stock count would raise it."),
    late: t("The goods would arrive later than promised."),
    closed: t("The location does not open in time."),
    deleted: t("The location has been deleted."),
    store_closed: t("The pickup store is closed or deleted."),
    closed_for_days: t("The location is closed for days, and other locations have enough stock."),
    no_distance: t("The location has no coordinates, and other locations have enough stock."),
    no_service: t("No delivery service reaches the customer from this location."),
    no_rate: t("The exchange rate for the location’s costs is missing."),
    other_store: t("The customer collects at another store."),
    incomplete: t("A pickup needs one store that has everything."),
    packed_elsewhere: t("The goods are already packed at another location."),
    low_service_score: t("The location’s service score is low, and other locations have enough stock."),
    "bundle incomplete": t("Another component of the bundle is unavailable."),
    "equal cost, later name": t("The location costs the same, and ties are broken alphabetically."),
  }),
);

/** Says why a line was not served, or a place not chosen. */
export function explainReason(reason: string, currency = ""): string {
  // It begins with an id, whose case must stay.
  if (/^\S+: -?[\d.]+ to promise/.test(reason)) return t("At {reason}.", { reason: translateSentence(reason) });

  const [, rule] = /^(?:rule|pool|franchise):(.+)/.exec(reason) ?? [];
  if (rule) return t("Excluded by the policy rule “{rule}”.", { rule });

  const [, extra] = /^dearer by ([\d.]+)$/.exec(reason) ?? [];
  if (extra && Number(extra) < 0.005) return t("The location costs slightly more.");
  if (extra) return t("The location costs {amount} more.", { amount: formatMoney(extra, currency) });

  const [, filled, wanted] = /^fills ([\d.]+) of ([\d.]+) alone$/.exec(reason) ?? [];
  if (filled && wanted)
    return t("On its own, the location could fulfil only {filled} of the order’s {wanted} units.", { filled, wanted });

  return reasons.get(reason) ?? formatSentence(reason);
}

export const termNames: [keyof Terms, string][] = [
  ["shipping", t("Shipping")],
  ["handling", t("Handling")],
  ["split", t("Extra parcels")],
  ["capacity", t("Workload")],
  ["acceptance", t("Risk of rejection")],
  ["rules", t("Policy rules")],
  ["opportunity", t("Opportunity cost")],
];

/** The parts of a cost, always in the same order, so that each has the same colour in every bar. */
export function listTerms(terms: Terms, currency: string) {
  return termNames.map(([term, name]) => ({
    name,
    size: Number(terms[term]),
    text: formatMoney(terms[term], currency),
  }));
}
