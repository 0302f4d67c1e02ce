package customer

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// feature.EarnedValue lowers the value of many customers, although they have done nothing. Their new tier is published,
// but it must not trigger a message about a lost tier. So a tier from before that level is valued once more by the
// former rules, and only a change that those rules see too is a trigger. [Member.IsTierEarned] ends the comparison.
//
// The level can also raise a value a little, because it matches earlier refunds at a till differently. The same
// comparison keeps that from triggering a message about a gained tier.

// hasLegacyTier reports whether a founder has a tier to lose that no valuation at feature.EarnedValue has confirmed.
func (c *call) hasLegacyTier(founder *Member) bool {
	return !founder.IsTierEarned && c.policies.value.IsAboveLowestTier(founder.Tier) &&
		c.c.Level() >= feature.EarnedValue
}

// mayGainByUpgrade reports whether a founder's new tier can come from how feature.EarnedValue matches earlier refunds.
func (c *call) mayGainByUpgrade(founder *Member, tier string, fold *profile.PartialProfile) bool {
	return tier != founder.Tier && !founder.IsTierEarned && c.c.Level() >= feature.EarnedValue &&
		fold.HasLegacyTillRefunds()
}

// isTierEarned returns [Member.IsTierEarned] after a valuation. A legacy tier is not earned while only the policy's
// slack keeps it.
func (c *call) isTierEarned(v *event.CustomerValue, hadLegacyTier bool) bool {
	rules := c.policies.value
	if c.c.Level() < feature.EarnedValue || !rules.IsAboveLowestTier(v.Tier) {
		return false
	}
	withoutSlack := event.CustomerValue{Index: v.Index}
	profile.AssignTier(&withoutSlack, "", rules)
	return !hadLegacyTier || withoutSlack.Tier == v.Tier
}

// valueByLegacyRules returns the value that a customer would have at a time without feature.EarnedValue. tier is the
// one that they had before their newest fact.
func (vl *valuer) valueByLegacyRules(id string, fold *profile.PartialProfile, tier string,
	now state.Time) *event.CustomerValue {
	var legacy profile.Inactivity
	legacy.StartAtNewestFact(id, fold, tier, vl.policies.value.LegacyRules())
	legacy.AdvanceTo(now)
	return &legacy.Value
}

// limitToLegacyChange returns the part of a change, and of its reason, that the former rules see too.
func limitToLegacyChange(r *profile.ValueRules, before, legacy *event.CustomerValue,
	reason string) (changed bool, sharedReason string) {
	if r.TierChange(before.Tier, legacy.Tier) != reason {
		// A strategy can depend on the tier, so only the phase is left to compare.
		return before.Stage != legacy.Stage, ""
	}
	return reason != "" || profile.ValueChanged(before, legacy), reason
}
