package customer

import (
	"math"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Whereabouts is where an identifier was last seen: the latest entry and exit for a location,
// a zone and a district. A customer's presence is derived from those of their members.
type Whereabouts struct {
	Location      string     `v:"location"`
	Arrived       state.Time `v:"arrived"`
	Left          state.Time `v:"left"`
	Zone          string     `v:"zone"`
	ZoneEntered   state.Time `v:"zone_entered"`
	ZoneLeft      state.Time `v:"zone_left"`
	District      string     `v:"district"`
	DistrictEnter state.Time `v:"district_entered"`
	DistrictLeft  state.Time `v:"district_left"`
	Staff         string     `v:"staff"`
	Served        state.Time `v:"served"`

	Agents *event.OwnAgents `v:"agents" since:"feature.ServiceRouting" rare:"true"` // replaced, never changed; see agent.go
}

// applyFact updates the whereabouts. Order matters only when two locations hear a device at
// once: the end of the first visit, reported long after the second began, must not end the
// second.
func (s *Whereabouts) applyFact(f *event.Fact) {
	switch f.Kind {
	case event.FactVisitStarted:
		keepNewest(&s.Location, &s.Arrived, f.Location, f.Time)
	case event.FactVisitEnded, event.FactVisitWithdrawn:
		until := max(f.Time, f.Until)
		if f.Location == s.Location && s.Arrived <= until+visitSlack { // other evidence dated the arrival a little later
			until = max(until, s.Arrived)
		}
		if f.Location == s.Location || f.Time >= s.Arrived {
			s.Left = max(s.Left, until)
		}
	case event.FactZoneEntered:
		keepNewest(&s.Zone, &s.ZoneEntered, f.Zone, f.Time)
	case event.FactZoneLeft:
		s.ZoneLeft = max(s.ZoneLeft, f.Time, f.Until)
	case event.FactDistrictEntered:
		keepNewest(&s.District, &s.DistrictEnter, f.District, f.Time)
	case event.FactDistrictLeft, event.FactDistrictWithdrawn:
		if f.District == s.District || f.Time >= s.DistrictEnter {
			s.DistrictLeft = max(s.DistrictLeft, f.Time, f.Until)
		}
	}
}

func keepNewest(value *string, at *state.Time, other string, t state.Time) {
	if t > *at || t == *at && other > *value {
		*value, *at = other, t
	}
}

// maxStayLength ends a stay whose exit was never reported.
const maxStayLength = 12 * state.Hour

// presenceAt returns where a customer is at a time, or nil.
func presenceAt(list []resident, at state.Time) *event.Presence {
	var in *Whereabouts
	district := ""
	for i := range list {
		s := &list[i].Whereabouts
		if s.Arrived > max(s.Left, at-maxStayLength) && (in == nil || s.Arrived > in.Arrived) {
			in = s
		}
		if s.DistrictEnter > max(s.DistrictLeft, at-maxStayLength) {
			district = s.District
		}
	}
	if in == nil && district == "" {
		return nil
	}
	where := event.Presence{District: district}
	if in == nil {
		return &where
	}
	where.Location, where.Since = in.Location, in.Arrived
	if in.ZoneEntered > in.ZoneLeft && in.ZoneEntered >= in.Arrived {
		where.Zone = in.Zone
	}
	served := state.Time(0)
	for i := range list {
		if s := &list[i].Whereabouts; s.Served >= in.Arrived && s.Served > served {
			where.Staff, served = s.Staff, s.Served
		}
	}
	return &where
}

// presenceKinds is how many of the stayKinds [presenceAt] needs. The others are a customer's own agents.
const presenceKinds = 3

// stayKinds lists the stays that are read from the index, and how many of the newest.
var stayKinds = [...]struct {
	name   string
	newest int
	since  func(*Whereabouts) state.Time // 0 if it is over
}{
	{"visit", 1, func(s *Whereabouts) state.Time { return openSince(s.Arrived, s.Left) }},
	{"district", 4, func(s *Whereabouts) state.Time { return openSince(s.DistrictEnter, s.DistrictLeft) }},
	{"staff", 1, func(s *Whereabouts) state.Time { return s.Served }},
	{"agent", 1, func(s *Whereabouts) state.Time { return s.ownAgents().Last.Time }},
	{"exclusive", 1, func(s *Whereabouts) state.Time { return s.ownAgents().Exclusive.Time }},
}

func openSince(began, ended state.Time) state.Time {
	if began > ended {
		return began
	}
	return 0
}

// stayIndex tells a large home which few members of a customer decide their presence and their agents.
type stayIndex struct {
	*call

	stays operators.Table[MemberRef]
}

// indexStay indexes a member by its open stays, newest first.
func (si *stayIndex) indexStay(label, key string, before, now Whereabouts) {
	for _, kind := range stayKinds {
		row := func(t state.Time) string {
			return operators.RowKey(label, kind.name, operators.RowNumber(uint64(math.MaxInt64-t)), key)
		}
		was, is := kind.since(&before), kind.since(&now)
		if was != is && was != 0 {
			si.stays.Delete(si.c, row(was))
		}
		if was != is && is != 0 {
			si.stays.Set(si.c, row(is), MemberRef{key})
		}
	}
}

// listPresenceKeys returns a customer's founder, and the members that [presenceAt] needs.
func (si *stayIndex) listPresenceKeys(label, founder string) []string {
	keys := []string{founder}
	for _, kind := range stayKinds[:presenceKinds] {
		left := kind.newest
		if si.stays.Count(si.r) > 0 {
			si.stays.Scan(si.r, operators.RowKey(label, kind.name), func(_ string, m *MemberRef) bool {
				keys, left = append(keys, m.Key), left-1
				return left > 0
			})
		}
	}
	return keys
}

// listAgentKeys returns the members of a customer that have the newest agent of each kind.
func (si *stayIndex) listAgentKeys(label string) (keys []string) {
	for _, kind := range stayKinds[presenceKinds:] {
		for _, row := range si.stays.FirstKeys(si.c, operators.RowKey(label, kind.name), 1) {
			keys = append(keys, si.stays.Stored(si.c, row).Key)
		}
	}
	return keys
}
