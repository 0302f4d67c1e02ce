package customer

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// profileReader builds a customer's profile: in a small home from the rows of their members, and in a large
// one from the index. It writes nothing.
type profileReader struct {
	*call
	histories *historyStore
	totals    *runningTotals
	consents  *consentStore
	traits    *traitStore

	catalogue        reference.Catalogue
	locations        operators.Broadcast[event.Location]
	calibration      operators.Broadcast[calibration.Status]
	inactivityChecks operators.Table[InactivityCheck]

	fold profile.Fold // see foldCustomer
}

// foldCustomer returns the fold of a customer's partials. It must not be changed, and is valid until the next call.
func (pr *profileReader) foldCustomer(id string, list []resident) *profile.PartialProfile {
	if pr.large != nil {
		return pr.totals.readTotal(pr.roster.findSummary(id).Label)
	}
	pr.fold.Reset()
	for i := range list {
		if part := pr.histories.readPartial(list[i].key); part != nil && len(list) == 1 {
			return part
		} else if part != nil {
			pr.fold.AddPartial(part)
		}
	}
	return pr.fold.Finish(pr.policies.value)
}

// newRanker collects the rows from which the ranked lists of a valued customer can be built.
func (pr *profileReader) newRanker(list []resident, now *profile.Inactivity) *profile.Ranker {
	r := profile.NewRanker(now.At, pr.c.Level())
	if pr.large != nil {
		r.AddPartial(now.Partial())
		return r
	}
	for i := range list {
		pr.histories.addToRanker(r, list[i].key)
	}
	return r
}

// completeProfile adds what partials do not hold: presence, consents, traits and media. It also sets the time zone.
func (pr *profileReader) completeProfile(p *event.CustomerProfile, list []resident, at state.Time,
	fold *profile.PartialProfile) {
	p.Presence = presenceAt(list, at)
	if pr.large == nil {
		p.Consents, p.Media = pr.consents.mergeConsents(list), contactMedia(list)
	} else {
		s := pr.roster.findSummary(p.Customer)
		p.Consents, p.Media = pr.consents.indexedConsents(s.Label), s.Media
	}
	if pr.policies.traits.Enabled && pr.traits.hasTraits() {
		p.Traits = pr.traits.currentTraits(p.Customer, list)
	}
	p.Timezone = fold.FindTimezone(pr.findStoreZone)
	if p.Presence != nil { // the store wins, since a traveller's device may still be set to the zone at home
		if l := pr.locations.Get(pr.r, p.Presence.Location); l != nil && l.Timezone != "" {
			p.Timezone = l.Timezone
		}
	}
}

// findStoreZone returns the time zone of a location that customers can visit, or "".
func (pr *profileReader) findStoreZone(location string) string {
	if l := pr.locations.Get(pr.r, location); l != nil && !l.IsRemote(pr.r) {
		return l.Timezone
	}
	return ""
}

// readProfile builds a profile as of now, so that its value has decayed even if no tier or
// stage has changed since the newest fact.
func (pr *profileReader) readProfile(id string, list []resident) event.CustomerProfile {
	parts, now := pr.readParts(id, list)
	p := profile.BuildProfile(id, parts, now, pr.policies.value)
	pr.catalogue.SettleCart(pr.r, &p)
	var fold profile.Fold // the reader's own may be in use
	if len(p.Cases) > 0 || slices.ContainsFunc(parts, (*profile.PartialProfile).HasTimezone) {
		for _, part := range parts {
			fold.AddPartial(part)
		}
	}
	sum := fold.Finish(pr.policies.value)
	if len(p.Cases) > 0 {
		pr.dropLapsedCases(&p, sum)
	}
	pr.completeProfile(&p, list, pr.r.LogTime(), sum)
	return p
}

// readParts returns a customer's partials, and the time as of which they are read.
func (pr *profileReader) readParts(id string, list []resident) (parts []*profile.PartialProfile, now state.Time) {
	if pr.large != nil {
		parts = append(parts, pr.totals.readTotal(pr.roster.findSummary(id).Label))
	} else {
		for i := range list {
			parts = append(parts, pr.histories.wholePartial(list[i].key))
		}
	}
	check, _ := pr.inactivityChecks.Get(pr.r, id)
	return parts, max(check.Since, pr.r.LogTime())
}
