import { get, type ItemOf } from "$lib/api";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { sendEvent } from "$lib/write";
import type { Store } from "../marketing/edit.svelte";

export type Campaign = ItemOf<"/v1/campaigns">;

/** Only the list has a campaign's record. It ignores case, and an id comes before the longer ones that begin with it. */
async function findCampaign(id: string): Promise<Campaign | undefined> {
  for (let after: string | undefined; ;) {
    const { items, next } = await get("/v1/campaigns", { prefix: id, after, limit: 2 });
    const found = items.find((each) => each.campaign === id);
    if (found || !next || items.at(-1)?.campaign.length !== id.length) return found;
    after = next;
  }
}

async function open(id: string) {
  const stored = await findCampaign(id);
  async function write(entry?: Campaign) {
    // The node would refuse this too, but with a dead letter for those on call.
    if (entry?.from && entry.until && Date.parse(entry.until) <= Date.parse(entry.from))
      throw new Error(t("The campaign must end after it begins."));
    await sendEvent({ type: "campaign", ...(entry ?? { ...stored, campaign: id, deleted: true }) });
  }
  return { stored, write };
}

export const campaigns: Store<Campaign> = { nameOf: (each) => each.campaign, open };

export const createBlank = (): Campaign => ({
  campaign: "",
  name: "",
  brands: session.caller?.brands?.slice(0, 1) ?? [],
  locations: [],
  districts: [],
  from: null,
  until: null,
  budget: 0,
  per_person: 1,
  deleted: false,
});
