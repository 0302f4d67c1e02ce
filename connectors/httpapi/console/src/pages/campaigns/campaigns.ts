import type { ItemOf } from "$lib/api";
import { findCampaign } from "$lib/lookups";
import { session } from "$lib/session.svelte";
import { t } from "$lib/translate";
import { sendEvent } from "$lib/write";
import type { Store } from "../marketing/edit.svelte";

export type Campaign = ItemOf<"/v1/campaigns">;

async function open(id: string) {
  // The node puts a brand's prefix before the id of its new campaign.
  const ids = [id, ...(session.caller?.brands ?? []).map((brand) => `${brand}:${id}`)];
  const stored = (await Promise.all(ids.map(findCampaign))).find(Boolean);
  async function write(entry?: Campaign) {
    // The node would refuse this too, but with a dead letter for those on call.
    if (entry?.from && entry.until && Date.parse(entry.until) <= Date.parse(entry.from))
      throw new Error(t("The campaign must end after it begins."));
    if (entry?.until && !entry.coupons && Date.parse(entry.until) <= Date.now())
      throw new Error(
        t("The end time must be in the future, because a campaign without coupons is deleted when it ends."),
      );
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
