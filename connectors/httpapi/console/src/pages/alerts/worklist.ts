import { allowMissing, get, type Schemas } from "$lib/api";
import { headOffice, identify, isPriceChange, listProposals, type Proposal, type Subject } from "./proposals";

/** Tells a proposal from those of the same subject. */
export function identifyLine(line: Subject & Pick<Proposal, "pool" | "from_pool" | "campaign">): string {
  const subject = identify({ ...line, location: line.location || headOffice });
  return subject + JSON.stringify([line.pool, line.from_pool, line.campaign]);
}

export type Worklist = Schemas["Worklist"] & {
  /** By `identifyLine`. */
  listed: Map<string, Proposal>;
};

/** The API accepts 100 values of a filter, but long SKUs would then make too long an address. */
const skusAtOnce = 40;

/** A worklist has no stock figures or channels, so they are joined from the list of proposals. */
export async function readWorklist(location: string, consistency: "linearizable" | "stale"): Promise<Worklist | null> {
  const list = await get("/v1/worklists/{location}", { location, consistency }).catch(allowMissing);
  if (!list) return null;
  const items = list.items.filter((item) => isPriceChange(item) || ["transfer", "replenish"].includes(item.kind));
  const kind = [...new Set(items.map((item) => item.kind))] as Proposal["kind"][];
  const skus = [...new Set(items.flatMap((item) => item.lines.map((line) => line.sku)))];
  const filters = { kind, location: location === headOffice ? [] : [location], consistency };
  const listed = new Map<string, Proposal>();
  while (skus.length) {
    // A node without a list index answers 404. The worklist is still of use, and the card below shows the cause.
    const proposals = await listProposals({ ...filters, sku: skus.splice(0, skusAtOnce) }).catch(allowMissing);
    for (const proposal of proposals ?? []) listed.set(identifyLine(proposal), proposal);
  }
  return { ...list, listed };
}
