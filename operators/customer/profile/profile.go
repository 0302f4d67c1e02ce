package profile

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// BuildProfile builds a customer's profile at an event time. It is a pure function of the
// partials and the rules; the caller adds presence, consents and media. The tier assumes no
// previous one; see [AssignTier].
func BuildProfile(customer string, parts []*PartialProfile, now state.Time, r *ValueRules) event.CustomerProfile {
	p := foldPartials(parts, r).Reconcile(r)
	now = max(now, p.Newest)
	value, list := r.valueOf(customer, "", p, now)
	lists := NewRanker(now, r.level)
	for _, part := range parts {
		lists.AddPartial(part)
	}
	profile := lists.beginProfile(p, &value, list)
	lists.Rank(&profile, nil)
	return profile
}

// BeginProfile returns the profile of a valuation, without the lists that Rank adds. It does not point into the valuation.
func (r *Ranker) BeginProfile(v *Inactivity) event.CustomerProfile {
	return r.beginProfile(v.profile, &v.Value, v.Stages)
}

func (r *Ranker) beginProfile(p *PartialProfile, value *event.CustomerValue, list []event.BrandStage) event.CustomerProfile {
	profile := event.CustomerProfile{Customer: value.Customer, Value: *value, Cases: p.OpenCases(), Visits: p.Visits, Last: p.Newest, Stages: list}
	profile.Purchases, _, _ = countDays(p.Days)
	if p.Destination.Time != 0 {
		r.destination = event.Destination{Lat: p.Destination.Lat, Lon: p.Destination.Lon}
		profile.Destination = &r.destination
	}
	if p.First.Kind != "" {
		r.first, r.last = p.First, p.Last
		profile.FirstTouch, profile.LastTouch = &r.first, &r.last
	}
	return profile
}

// OpenCases returns the names of the service cases that are not resolved.
func (p *PartialProfile) OpenCases() (list []string) {
	for i := range p.Cases {
		if p.Cases[i].isOpen() {
			list = append(list, p.Cases[i].Case)
		}
	}
	return list
}

// CurrentCases is OpenCases without those that have lapsed. It also returns the time of their newest contact.
func (p *PartialProfile) CurrentCases(hasLapsed func(contacted state.Time) bool) (list []string, newest state.Time) {
	for _, k := range p.Cases {
		if k.isOpen() && !hasLapsed(k.Asked) {
			list, newest = append(list, k.Case), max(newest, k.Asked)
		}
	}
	return list, newest
}
