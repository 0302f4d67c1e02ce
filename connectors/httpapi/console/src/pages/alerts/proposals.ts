import { get, toError, type ItemOf } from "$lib/api";
import { saveCsv } from "$lib/csv";
import { formatSentence } from "$lib/format";
import { nameProduct } from "$lib/products";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { isApplied, sendEvents, type Event, type Outcome } from "$lib/write";

export type Proposal = ItemOf<"/v1/proposals">;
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

type Filters = NonNullable<Parameters<typeof get<"/v1/proposals">>[1]>;

/** The columns are for programs, so they are not translated. Quantities are in whole units, such as kilograms. */
function listRows(proposals: Proposal[]) {
  const changed = new Set<string>();
  return proposals.map((proposal) => {
    const { quantity, answer, decimals } = proposal;
    let accepted = answer?.proposed || undefined;
    if (answer?.quantity) {
      // It is for all pools together, and must not be ordered once for each.
      accepted = changed.has(identify(proposal)) ? 0 : answer.quantity;
      changed.add(identify(proposal));
    }
    return {
      kind: proposal.kind,
      sku: proposal.sku,
      name: nameProduct(proposal.sku),
      query: proposal.query,
      location: proposal.location,
      pool: proposal.pool,
      from: proposal.from,
      state: proposal.state,
      proposed_quantity: quantity ? quantity / 10 ** decimals : "",
      accepted_quantity: accepted === undefined ? "" : accepted / 10 ** decimals,
      stake: proposal.stake,
      currency: proposal.currency,
      confidence: proposal.confidence,
      because: proposal.because,
    };
  });
}

/** Saves all proposals that match, from all pages, and says how many they were. */
export async function exportProposals(filters: Filters): Promise<string> {
  const proposals: Proposal[] = [];
  let after: string | undefined;
  do {
    const page = await get("/v1/proposals", { ...filters, after, limit: 1000 });
    proposals.push(...page.items);
    after = page.next;
  } while (after);
  const rows = listRows(proposals);
  if (!rows[0]) throw new Error(t("No proposal matches, so there is nothing to export."));
  saveCsv("proposals", [Object.keys(rows[0]), ...rows.map((row) => Object.values(row))]);
  return t("{count, plural, one {# proposal was} other {# proposals were}} exported.", { count: rows.length });
}
