import { get, type ItemOf } from "$lib/api";
import { t } from "$lib/translate";
import type { Tone } from "$lib/words";

/** Why an order needs a person, the most urgent first. */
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

type Item = ItemOf<"/v1/orders">;
export type PageOfOrders = { items: Item[]; next?: string; since?: string | null };
type Params = NonNullable<Parameters<typeof get<"/v1/orders">>[1]> & { limit: number };

/**
 * Reads a page of the orders at risk. The node lists orders by time, so this reads one risk after the other, until
 * the page is full. Its cursor is a risk, a colon, and the node's cursor within that risk.
 */
export async function readQueue({
  after = "",
  limit,
  risk: only,
  consistency,
  ...filters
}: Params): Promise<PageOfOrders> {
  const [, firstRisk, firstCursor] = /^(\w+):(.*)$/.exec(after) ?? [];
  const wanted = riskCodes.filter((risk) => !only?.length || only.includes(risk));
  const risks = wanted.slice(
    Math.max(
      0,
      wanted.findIndex((risk) => risk === firstRisk),
    ),
  );
  const items: Item[] = [];
  let since: string | null | undefined;
  for (const [index, risk] of risks.entries()) {
    if (items.length >= limit) return { items, since, next: `${risk}:` };
    const page = await get("/v1/orders", {
      ...filters,
      risk: [risk],
      after: risk === firstRisk ? firstCursor : undefined,
      limit: limit - items.length,
      consistency: index === 0 ? consistency : "stale", // the first read has made the index catch up
    });
    since ??= page.since;
    items.push(...page.items.filter((item) => !items.some(({ order }) => order === item.order)).reverse());
    if (page.next) return { items, since, next: `${risk}:${page.next}` };
  }
  return { items, since };
}
