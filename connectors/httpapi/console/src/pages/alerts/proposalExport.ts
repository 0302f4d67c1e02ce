import { saveCsv } from "$lib/csv";
import { nameProduct } from "$lib/products";
import { t } from "$lib/translate";
import {
  type Filters,
  findTaskQuantity,
  identify,
  isPriceChange,
  listProposals,
  type Proposal,
  type Stock,
} from "./proposals";

/** Quantities are in whole units, such as kilograms. */
const toUnits = (quantity: number | undefined, decimals: number) =>
  quantity === undefined ? "" : quantity / 10 ** decimals;

const toRate = (stock: Stock | null, decimals: number) =>
  stock ? Number((Number(stock.sold_per_day) / 10 ** decimals).toFixed(3)) : "";

/** A price of 0 is not known. */
const toPrice = (price: string) => (Number(price) ? price : "");

/** The columns are for programs, so they are not translated. Add a new column at the end. */
function listRows(proposals: Proposal[]) {
  const changed = new Set<string>();
  return proposals.map((proposal) => {
    const { answer, decimals, stock, from_stock: sender } = proposal;
    let accepted = isPriceChange(proposal) ? undefined : answer?.proposed || undefined;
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
      proposed_quantity: toUnits(findTaskQuantity(proposal) || undefined, decimals),
      accepted_quantity: toUnits(accepted, decimals),
      stake: proposal.stake,
      currency: proposal.currency,
      confidence: proposal.confidence,
      because: proposal.because,
      current_price: toPrice(proposal.price),
      proposed_price: toPrice(proposal.suggested),
      channels: proposal.channels.join(", "),
      campaign: proposal.campaign,
      available: toUnits(stock?.available, decimals),
      in_transit: toUnits(stock?.in_transit, decimals),
      sold_per_day: toRate(stock, decimals),
      from_pool: proposal.from_pool,
      from_available: toUnits(sender?.available, decimals),
      from_sold_per_day: toRate(sender, decimals),
      reviewed: (stock ?? sender)?.reviewed ?? "",
    };
  });
}

/** Saves all proposals that match, from all pages, and says how many they were. */
export async function exportProposals(filters: Filters): Promise<string> {
  const rows = listRows(await listProposals(filters));
  if (!rows[0]) throw new Error(t("No proposal matches, so there is nothing to export."));
  saveCsv("proposals", [Object.keys(rows[0]), ...rows.map((row) => Object.values(row))]);
  return t("{count, plural, one {# proposal was} other {# proposals were}} exported.", { count: rows.length });
}
