package order

import (
	"encoding/binary"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
)

// sharedData is what orders read of the broadcast tables, looked up once per version of them.
type sharedData struct {
	version          operators.BroadcastVersion
	policy, shadow   *event.Policy // the shadow may be nil
	anyLowAcceptance bool          // mostly there is none, and then no place needs to be looked up
	sites            map[string]*site
	first            site   // is before all others
	generation       uint64 // counts versions
	loads            uint64 // of attempts
}

// site is a place's reference data, and a number for it while an attempt is loaded.
type site struct {
	location   string
	initials   uint64             // the first eight bytes of location
	row        *event.Location    // nil if there is none
	position   reference.Position // of row
	generation uint64
	next       *site // has followed it in an answer, and comes later by location

	load  uint64 // the last that has listed it
	place int    // its position in that list
}

// maxSites bounds the memory of sites: stock events may name any location.
const maxSites = 1 << 16

func (o *Order) loadShared() *sharedData {
	s := &o.scratch.shared
	if !o.sharedChecked && s.version.Update(o.r) {
		s.generation++
		s.policy, s.shadow = policy.Allocation(o.r, o.Policies), policy.AllocationShadow(o.r, o.Policies)
		s.anyLowAcceptance = false
		o.Acceptances.Scan(o.r, "", func(string, *event.Acceptance) bool {
			s.anyLowAcceptance = true
			return false
		})
	}
	o.sharedChecked = true
	return s
}

// beginLoad starts a new list of sites.
func (s *sharedData) beginLoad() {
	if s.loads++; s.sites == nil || len(s.sites) >= maxSites {
		s.sites, s.first.next = map[string]*site{}, nil
	}
}

// findSite returns a location's site, and remembers it as the one that follows another. It must
// come after [sharedData.beginLoad].
func (o *Order) findSite(location string, before *site) *site {
	s := &o.scratch.shared
	found := s.sites[location]
	if found == nil {
		var initials [8]byte
		copy(initials[:], location)
		found = &site{location: location, initials: binary.BigEndian.Uint64(initials[:])}
		s.sites[location] = found
	}
	if found.generation != s.generation {
		row := o.Locations.Get(o.r, location)
		if row != nil && row != found.row {
			found.position = reference.NewPosition(row.Lat, row.Lon)
		}
		found.row, found.generation = row, s.generation
	}
	if before != nil && before.location < location {
		before.next = found
	}
	return found
}
