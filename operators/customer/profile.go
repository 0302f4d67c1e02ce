package customer

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// BuildProfile builds a customer's profile at an event time. It is a pure function of the
// partials and the rules; the caller adds presence, consents and media. The tier assumes no
// previous one; see [AssignTier].
func BuildProfile(customer string, parts []*PartialProfile, now state.Time, r *ValueRules) event.CustomerProfile {
	p := foldPartials(parts).dedupeVisits().dropRefunded()
	now = max(now, p.Newest)
	value, list := r.valueOf(customer, "", p, now)
	lists := &ranker{now: now}
	for _, part := range parts {
		lists.sources = append(lists.sources, rankedSource{unpacked: &unpackedSource{journaledGoods{base: part.inlineGoods()}, part.Brands}})
	}
	profile := lists.beginProfile(p, &value, list)
	lists.Rank(&profile, nil)
	return profile
}

// beginProfile returns a profile without the lists that Rank adds. It does not point into p.
func (r *ranker) beginProfile(p *PartialProfile, value *event.CustomerValue, list []event.BrandStage) event.CustomerProfile {
	profile := event.CustomerProfile{Customer: value.Customer, Value: *value, Cases: openCases(p.Cases), Visits: p.Visits, Last: p.Newest, Stages: list}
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

func openCases(cases []Case) (list []string) {
	for i := range cases {
		if cases[i].isOpen() {
			list = append(list, cases[i].Case)
		}
	}
	return list
}
