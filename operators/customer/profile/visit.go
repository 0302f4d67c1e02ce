package profile

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// StoreVisit is a visit to a location as one identifier shows it. Several identifiers of a
// customer can show the same visit; see [PartialProfile.dedupeVisits].
type StoreVisit struct {
	From     state.Time `v:"from"`
	Until    state.Time `v:"until"`
	Location string     `v:"location"`
	Times    int64      `v:"times"`   // identifiers that show exactly this visit
	Inferred bool       `v:"unheard"` // from activity in the store, not from beacons

	packed packedEntry
}

func stayOf(f *event.Fact) StoreVisit {
	return StoreVisit{From: f.Time, Until: max(f.Time, f.Until), Location: f.Location, Times: 1, Inferred: f.Reason != ""}
}

func (s *StoreVisit) compareKey(o *StoreVisit) int {
	return cmp.Or(cmp.Compare(s.From, o.From), cmp.Compare(s.Location, o.Location), cmp.Compare(s.Until, o.Until))
}

func (s *StoreVisit) mergeFrom(o *StoreVisit) {
	s.Times += o.Times
	s.Inferred, s.packed = s.Inferred && o.Inferred, ""
}

func (s *StoreVisit) ageAndSize() (state.Time, int) { return s.From, len(s.Location) }

// Largest gaps within one visit: a customer pays just after their phone was last heard, and
// without a phone their activities can be half an hour apart.
const (
	visitGap         = 5 * state.Minute
	inferredVisitGap = 30 * state.Minute
)

func (s *StoreVisit) continuesVisit(before *StoreVisit) bool {
	apart := visitGap
	if s.Inferred && before.Inferred {
		apart = inferredVisitGap
	}
	return s.From <= before.Until+apart
}

// dedupeVisits returns p with each visit counted once: a phone, a card and a scanned code at
// one location and time are one person. Visits older than the kept stays remain as counted.
func (p *PartialProfile) dedupeVisits() *PartialProfile {
	latest := make([]*StoreVisit, 0, 16) // of each location, the one that ends last
	one := p
	for i := range p.Stays {
		s := &p.Stays[i]
		again := s.Times - 1
		at := slices.IndexFunc(latest, func(last *StoreVisit) bool { return last.Location == s.Location })
		if at < 0 {
			latest = append(latest, s)
		} else {
			again += countOf(s.continuesVisit(latest[at]))
			if s.Until >= latest[at].Until {
				latest[at] = s
			}
		}
		if again == 0 {
			continue
		}
		if one == p {
			fold := *p
			fold.Weeks = slices.Clone(p.Weeks) // those of p may be a stored row's
			one = &fold
		}
		one.Visits -= again
		if w, known := slices.BinarySearchFunc(one.Weeks, dayOf(s.From)/daysPerWeek, func(w Week, week int64) int { return cmp.Compare(w.Week, week) }); known {
			one.Weeks[w].Visited -= again
		}
	}
	return one
}
