package order

import (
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
	generation       uint64 // counts versions
}

// site is a place's reference data.
type site struct {
	location   string
	row        *event.Location    // nil if there is none
	position   reference.Position // of row
	generation uint64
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

// findSite returns a location's site, which is likely to be guess. It must follow [Order.loadShared].
func (o *Order) findSite(location string, guess *site) *site {
	s := &o.scratch.shared
	if guess != nil && guess.generation == s.generation && guess.location == location {
		return guess
	}
	found := s.sites[location]
	if found == nil {
		if s.sites == nil || len(s.sites) == maxSites {
			s.sites = map[string]*site{}
		}
		found = &site{location: location}
		s.sites[location] = found
	}
	if found.generation != s.generation {
		row := o.Locations.Get(o.r, location)
		if row != nil && row != found.row {
			found.position = reference.NewPosition(row.Lat, row.Lon)
		}
		found.row, found.generation = row, s.generation
	}
	return found
}
