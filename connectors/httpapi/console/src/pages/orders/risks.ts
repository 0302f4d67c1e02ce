import { get, type ItemOf } from "$lib/api";
import { hasStatus } from "$lib/request";
import { t } from "$lib/translate";
import type { Tone } from "$lib/words";

/** Why an order needs a person, the most urgent first, as the node ranks them. */
const ranking = [
  { code: "promise_passed", tone: "bad", text: t("Promised time missed") },
  { code: "failed", tone: "bad", text: t("Units could not be allocated") },
  { code: "expired", tone: "bad", text: t("Reservation expired") },
  { code: "ship_overdue", tone: "warn", text: t("Shipment overdue") },
  { code: "ready_overdue", tone: "warn", text: t("Pickup preparation overdue") },
  { code: "accept_overdue", tone: "warn", text: t("Acceptance overdue") },
  { code: "supply_overdue", tone: "warn", text: t("Inbound delivery overdue") },
  { code: "collect_overdue", tone: "info", text: t("Collection overdue") },
  { code: "held", tone: "neutral", text: t("On hold") },
] as const satisfies { code: string; tone: Tone; text: string }[];

export const riskCodes = ranking.map((risk) => risk.code);

export const rankRisks = (codes: string[] = []) => ranking.filter((risk) => codes.includes(risk.code));

export const deadlineNames: Record<string, string> = {
  accept: t("Accept by"),
  ship: t("Ship by"),
  ready: t("Ready by"),
  collect: t("Collect by"),
  promise: t("Promised by"),
};

export type ListedOrder = ItemOf<"/v1/orders">;
export type PageOfOrders = { items: ListedOrder[]; next?: string; since?: string | null; isUnsorted?: boolean };
type Params = NonNullable<Parameters<typeof get<"/v1/orders">>[1]>;

/** Reads a page of the orders at risk. A cluster that has yet to finish an upgrade can't sort them. */
export async function readQueue(params: Params): Promise<PageOfOrders> {
  try {
    return await get("/v1/orders", { ...params, sort: "urgency" });
  } catch (error) {
    if (!hasStatus(error, 422)) throw error;
    // If another parameter is at fault, this request fails too.
    return { ...(await get("/v1/orders", { ...params, at_risk: ["true"] })), isUnsorted: true };
  }
}
