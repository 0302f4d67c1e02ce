import type { Schemas } from "$lib/api";
import { formatMoney, formatSentence } from "$lib/format";
import { t, translateSentence } from "$lib/translate";

export type Decision = Schemas["Decision"]["decision"];
type Terms = Decision["cost"]["terms"];

const reasons = new Map(
  Object.entries({
    "no stock known": t("No place has ever had this item."),
    "nothing to promise": t("No place had any free to promise."),
    short: t("Too few were free to promise."),
    "taken by others": t("Other orders got the stock first."),
    "no answer in time": t("The stock could not be reserved in time."),
    rejected: t("The place has rejected this order, or has lost it."),
    moved_away: t("The order was to leave this place."),
    not_named: t("A person has chosen another place."),
    capacity: t("The place can send no more parcels in time."),
    acceptance: t("The place rejects orders too often."),
    confidence: t("The stock figure is too doubtful. A count would help."),
    late: t("The goods would come later than promised."),
    closed: t("The place does not open in time."),
    deleted: t("The place has been deleted."),
    store_closed: t("The store of the pickup is closed or deleted."),
    closed_for_days: t("It is closed for days, and other places have enough."),
    no_distance: t("It has no coordinates, and other places have enough."),
    no_service: t("No delivery service goes from there to the customer."),
    no_rate: t("The exchange rate for the place’s costs is missing."),
    other_store: t("The customer collects at another store."),
    incomplete: t("A pickup needs one store that has everything."),
    packed_elsewhere: t("The goods are already packed at another place."),
    low_service_score: t("Its service score is low, and other places have enough."),
    "bundle incomplete": t("Another part of the bundle is lacking."),
    "equal cost, later name": t("It costs the same, and comes later in the alphabet."),
  }),
);

/** Says why a line was not served, or a place not chosen. */
export function explainReason(reason: string, currency = ""): string {
  // It begins with an id, whose case must stay.
  if (/^\S+: -?[\d.]+ to promise/.test(reason)) return t("At {reason}.", { reason: translateSentence(reason) });

  const [, rule] = /^(?:rule|pool|franchise):(.+)/.exec(reason) ?? [];
  if (rule) return t("The policy’s rule “{rule}” forbids it.", { rule });

  const [, extra] = /^dearer by ([\d.]+)$/.exec(reason) ?? [];
  if (extra && Number(extra) < 0.005) return t("It costs slightly more.");
  if (extra) return t("It costs {amount} more.", { amount: formatMoney(extra, currency) });

  const [, filled, wanted] = /^fills ([\d.]+) of ([\d.]+) alone$/.exec(reason) ?? [];
  if (filled && wanted)
    return t("Alone it could serve only {filled} of the order’s {wanted} units.", { filled, wanted });

  return reasons.get(reason) ?? formatSentence(reason);
}

export const termNames: [keyof Terms, string][] = [
  ["shipping", t("Shipping")],
  ["handling", t("Handling")],
  ["split", t("Extra parcels")],
  ["capacity", t("Workload")],
  ["acceptance", t("Risk of rejection")],
  ["rules", t("Policy rules")],
  ["opportunity", t("Opportunity")],
];

/** The parts of a cost, always in the same order, so that each has the same colour in every bar. */
export function listTerms(terms: Terms, currency: string) {
  return termNames.map(([term, name]) => ({
    name,
    size: Number(terms[term]),
    text: formatMoney(terms[term], currency),
  }));
}
