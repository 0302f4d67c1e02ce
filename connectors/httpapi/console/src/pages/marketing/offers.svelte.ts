import { getAbortSignal } from "svelte";
import type { Query } from "$lib/address";
import type { Schemas } from "$lib/api";
import { formatNumber } from "$lib/format";
import { Poll } from "$lib/poll.svelte";
import { route } from "$lib/route.svelte";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";
import { runReport } from "../reports/report";

export type OfferRow = Partial<Record<string, string>>;

/** Rules apply chain-wide, so a token of a brand or a store gets neither report. */
function mayReadAs(role: string): boolean {
  return [role, "marketer"].some(session.hasRole) && !session.caller?.brands && !session.caller?.locations;
}

export const mayReadOffers = () => mayReadAs("act");
export const mayReadGroups = () => mayReadAs("customers");

/** Runs a report for the days of the address, and again when they change. */
export function pollReport(readQuestion: () => Query): Poll<Schemas["ReportBody"]> {
  const { from, to } = $derived(route.query);
  const run = $derived({ question: { ...readQuestion(), from, to }, signal: getAbortSignal() });
  return new Poll(async () => (await runReport(run.question, run.signal)).json(), { everyMs: 0 });
}

export function nameFeature(feature = ""): string {
  const [, trait] = /^trait:(.*)/s.exec(feature) ?? [];
  if (trait) return t("Trait {trait}", { trait });
  return feature === "phase" ? t("Lifecycle phase") : nameCode(feature);
}

/** Categories and traits are the retailer's own words. */
export function nameFeatureValue({ feature = "", feature_value: value = "" }: OfferRow): string {
  return ["tier", "phase", "channel", "trigger"].includes(feature) ? nameCode(value) : value;
}

/** Formats an effect in percentage points, such as +4.2. */
export function formatEffect(effect?: string): string {
  if (!effect) return "";
  const points = Math.round(1000 * Number(effect)) / 10;
  return points > 0 ? `+${formatNumber(points)}` : formatNumber(points || 0);
}
