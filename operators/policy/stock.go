package policy

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameStock names the policy of tags, shelves, gates and stock proposals.
const NameStock = "stock"

var builtInStock = newBuiltIns(NameStock)

// findBuiltInStock lets counts correct the book only in clusters where they have done so from the first event.
func findBuiltInStock(r operators.Reader) *event.Policy {
	if operators.IsFoundedSince(r, feature.CountEvidence) {
		return builtInStock.founded
	}
	return builtInStock.upgraded
}

// Shelves returns the shelves section of the stock policy in force. It must not be modified.
func Shelves(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.ShelvesPolicy {
	if published := policies.Get(r, NameStock); published != nil {
		return &published.Stock.Shelves
	}
	return &findBuiltInStock(r).Stock.Shelves
}

// Stock returns the stock policy in force. It must not be modified. Every order reads it, so it does not ask which
// built-in policy the cluster has: use [Shelves] for the section in which those differ.
func Stock(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameStock), builtInStock.upgraded)
}

const defaultMinEvidence = 8

// MinEvidence returns how many separate orders and sales it takes to show that an SKU is in demand.
// It is 0 where evidence is not weighed, and average sales are taken for certain.
func MinEvidence(level uint8, p *event.ProposalsPolicy) int64 {
	if level < feature.DemandPosterior || p.PlainAverage {
		return 0
	}
	return cmp.Or(p.MinEvidence, defaultMinEvidence)
}

const maxSoldHours = 365 * 24

func (k *checker) checkStock(p *event.StockPolicy) {
	if p.Presence.SoldHours < 1 || p.Presence.SoldHours > maxSoldHours {
		k.faultf("presence.sold_hours %d: must be from 1 to %d", p.Presence.SoldHours, maxSoldHours)
	}
	k.checkShelves(&p.Shelves)
	k.checkGates(&p.Gates)
	if i := slices.Index(p.EPCIS.Sources, ""); i >= 0 {
		k.faultf("epcis.sources[%d] is empty", i)
	}
	k.checkProposals(&p.Proposals)
	k.checkFollowedGroups(p.FollowedGroups)
}

// MaxFollowedGroups bounds the location groups whose availability is published.
//
// Limit (policies): Location groups whose availability is published.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const MaxFollowedGroups = 64

func (k *checker) checkFollowedGroups(groups []string) {
	if len(groups) > MaxFollowedGroups {
		k.faultf("followed_groups: %d entries, but at most %d are allowed", len(groups), MaxFollowedGroups)
		return
	}
	for i, group := range groups {
		if event.CheckName("group", group) != nil || slices.Contains(groups[:i], group) {
			k.faultf("followed_groups[%d]: %q is not a valid name, or is listed twice", i, group)
		}
	}
}

func (k *checker) checkShelves(p *event.ShelvesPolicy) {
	// A count is compared with the movements since its start, which are kept for two days.
	const second, day = int64(state.Second), int64(state.Day)
	k.checkRange("shelves.count_timeout_us", int64(p.CountTimeout), second, day)
	k.checkRange("shelves.count_grace_us", int64(p.CountGrace), second, int64(state.Hour))
	k.checkRange("shelves.missing_after_us", int64(p.MissingAfter), second, 7*day)
	k.checkRange("shelves.surplus_after_us", int64(p.SurplusAfter), second, 7*day)
	k.checkRange("shelves.misplaced_after_us", int64(p.MisplacedAfter), second, 7*day)
	modes := event.ListBookModes()
	if k.level < feature.CountEvidence {
		modes = slices.DeleteFunc(modes, func(mode string) bool { return mode == event.BookSurplus })
	}
	k.checkOneOf("shelves.book", []string{p.Book}, modes)
	k.checkOneOf("shelves.tagged", []string{p.Tagged}, []string{event.TaggedSeen, event.TaggedCategory, event.TaggedGTIN})
}

func (k *checker) checkGates(p *event.GatesPolicy) {
	k.checkRange("gates.sale_window_us", int64(p.SaleWindow), int64(state.Second), int64(state.Day))
	k.checkRange("gates.incident_gap_us", int64(p.IncidentGap), int64(state.Second), int64(state.Hour))
	k.checkRange("gates.dock_quiet_us", int64(p.DockQuiet), int64(state.Second), int64(state.Hour))
	k.checkRange("gates.dock_wait_us", int64(p.DockWait), int64(state.Second), int64(2*state.Day))
	k.checkRange("gates.dock_window_us", int64(p.DockWindow), int64(state.Second), int64(2*state.Day))
}

func (k *checker) checkProposals(p *event.ProposalsPolicy) {
	for _, d := range []struct {
		field        string
		value, least state.Time
	}{
		{"min_pause_us", p.MinPause, state.Second}, {"max_pause_us", p.MaxPause, p.MinPause},
		{"pace_window_us", p.PaceWindow, state.Minute}, {"lead_time_us", p.LeadTime, state.Minute},
		{"cover_us", p.Cover, state.Minute}, {"slow_after_us", p.SlowAfter, state.Minute},
		{"slow_cover_us", p.SlowCover, state.Minute}, {"remove_after_us", p.RemoveAfter, state.Minute},
	} {
		k.checkRange("proposals."+d.field, int64(d.value), int64(d.least), int64(maxDays*state.Day))
	}
	k.checkRange("proposals.min_sold", p.MinSold, 1, event.MaxQuantity)
	k.checkRange("proposals.min_transfer", p.MinTransfer, 1, event.MaxQuantity)
	k.checkRange("proposals.min_demand", p.MinDemand, 1, event.MaxQuantity)
	k.checkAmount("proposals.short_below", p.ShortBelow, state.One/10, 20*state.One)
	k.checkAmount("proposals.donor_keeps", p.DonorKeeps, state.One, 20*state.One)
	k.checkAmount("proposals.price_step", p.PriceStep, state.One/100, state.One*9/10)
	k.checkShare("proposals.price_spread", p.PriceSpread)
	k.checkRange("proposals.min_evidence", p.MinEvidence, 0, event.MaxQuantity)
	if p.ServiceLevel != 0 {
		k.checkAmount("proposals.service_level", p.ServiceLevel, state.One/2, state.One*999/1000)
	}
}
