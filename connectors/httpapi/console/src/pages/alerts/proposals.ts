import { get, toError, type ItemOf } from "$lib/api";
import { formatRounded, formatSentence } from "$lib/format";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { nameCode } from "$lib/words";
import { isApplied, sendEvents, type Event, type Outcome } from "$lib/write";

export type Proposal = ItemOf<"/v1/proposals">;
export type Stock = NonNullable<Proposal["stock"]>;
export type Verdict = "accepted" | "declined";
type Answered = Extract<Event, { type: "proposal.answered" }>;

/** What an answer is about. It covers the proposals of all pools. */
export type Subject = Pick<Proposal, "location" | "kind" | "from" | "sku" | "query">;

/** A proposal whose quantity a person is changing. Its quantities are in thousandths if it has 3 decimals. */
export type Changeable = Subject & { quantity: number; decimals: number; accepted?: number };

/** Prices concern all places, and are on the worklist of this name. */
export const headOffice = "head-office";

export const identify = ({ location, kind, from, sku, query }: Subject) =>
  JSON.stringify([location, kind, from, sku, query]);

/** A place that is asked to give goods away may only decline. */
export const mayAccept = ({ location }: Subject) => session.hasPlace(location || headOffice);

export const mayChangeQuantity = (subject: Subject) =>
  Boolean(subject.sku) && ["transfer", "replenish", "add", "deepen"].includes(subject.kind) && mayAccept(subject);

export const isPriceChange = ({ kind }: { kind: string }) => kind === "price_up" || kind === "price_down";

/** Until a cluster's upgrade is finished, proposals have only `quantity`. */
export function findTaskQuantity(proposal: Proposal): number {
  return proposal.task_quantity || (isPriceChange(proposal) || proposal.stock ? 0 : proposal.quantity);
}

export const formatRate = (stock: Stock, decimals: number) =>
  formatRounded(Number(stock.sold_per_day) / 10 ** decimals);

const defaultPool = "store";

/** Is empty if only the default pool is concerned, as in most shops. */
export function describePools({ pool, from_pool: from }: Pick<Proposal, "pool" | "from_pool">): string {
  if ([pool, from].every((each) => !each || each === defaultPool)) return "";
  return from ? t("from pool {from} to pool {pool}", { from, pool }) : t("pool {pool}", { pool });
}

/** Says where a price should change. Is empty for a product's general price. */
export function describePriceScope({ channels, campaign }: Pick<Proposal, "channels" | "campaign">): string {
  const names = channels.map(nameCode);
  return (campaign ? [...names, t("campaign {campaign}", { campaign })] : names).join(", ");
}

export function buildAnswer({ location, kind, from, sku, query }: Subject, outcome: Verdict): Answered {
  return {
    type: "proposal.answered",
    location: location || headOffice,
    kind: kind as Answered["kind"],
    from,
    sku,
    query,
    outcome,
  };
}

function explainRefusal({ code, detail, outcome }: Outcome): string {
  return code === "proposal_unknown"
    ? t("This proposal no longer applies.")
    : formatSentence(detail ?? code ?? outcome);
}

const answersAtOnce = 100;

/** Answers each proposal by itself, and returns the reasons of those that have failed, by their identity. */
export async function answerAll(subjects: Subject[], outcome: Verdict): Promise<Map<string, string>> {
  const faults = new Map<string, string>();
  const allowed: Subject[] = []; // one that is forbidden would refuse the whole request
  for (const subject of subjects) {
    if (outcome === "declined" || mayAccept(subject)) allowed.push(subject);
    else faults.set(identify(subject), t("Only the location that this proposal is for can accept it."));
  }
  for (let first = 0; first < allowed.length; first += answersAtOnce) {
    const batch = allowed.slice(first, first + answersAtOnce);
    const reasons = await sendEvents(batch.map((subject) => buildAnswer(subject, outcome))).then(
      (outcomes) => outcomes.map((each) => (isApplied(each) ? "" : explainRefusal(each))),
      (error) => batch.map(() => formatSentence(toError(error).message)),
    );
    for (const [index, subject] of batch.entries()) {
      const reason = reasons[index];
      if (reason) faults.set(identify(subject), reason);
    }
  }
  return faults;
}

export type Filters = NonNullable<Parameters<typeof get<"/v1/proposals">>[1]>;

/** Reads all pages. */
export async function listProposals(filters: Filters): Promise<Proposal[]> {
  const proposals: Proposal[] = [];
  let after: string | undefined;
  do {
    const page = await get("/v1/proposals", { ...filters, after, limit: 1000 });
    proposals.push(...page.items);
    after = page.next;
  } while (after);
  return proposals;
}
