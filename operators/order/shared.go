package order

import (
	"encoding/binary"

	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
)

// sharedData is what orders read of the broadcast tables, looked up once per version of them.
type sharedData struct {
	version          operators.BroadcastVersion
	policy, shadow   *event.Policy // the shadow may be nil
	anyLowAcceptance bool          // mostly there is none, and then no place needs to be looked up
	scoresOn         bool
	creditOn         bool
	countsSales      bool
	samplesOrders    bool // for bid prices
	demandMap        *bidprice.DemandMap
	anyLowScore      bool                     // some place ranks last
	services         []*event.DeliveryService // by name
	sites            map[string]*site
	first            site   // heads the chain of next pointers, and is no place itself
	generation       uint64 // counts versions
	loads            uint64 // of attempts
}

// site caches a place's reference data across orders, and its position in the attempt being loaded.
type site struct {
	location   string
	initials   uint64             // the first eight bytes of location
	row        *event.Location    // nil if there is none
	position   reference.Position // of row
	ranksLast  bool               // its service score is below the bar
	generation uint64
	next       *site // followed it in an earlier answer, so probably will again; it sorts after this one

	load  uint64 // number of the last load that listed it
	place int    // its position in that list
}

// maxSites bounds the memory of sites: stock events may name any location.
const maxSites = 1 << 16

// loadShared is small enough to be inlined, so asking it whether something is switched on costs next to nothing.
func (o *Order) loadShared() *sharedData {
	if !o.sharedChecked {
		o.refreshShared()
	}
	return &o.scratch.shared
}

func (o *Order) refreshShared() {
	if s := &o.scratch.shared; s.version.Update(o.r) {
		s.generation++
		s.policy, s.shadow = policy.Allocation(o.r, o.Policies), policy.AllocationShadow(o.r, o.Policies)
		s.anyLowAcceptance = false
		o.Acceptances.Scan(o.r, "", func(string, *event.Acceptance) bool {
			s.anyLowAcceptance = true
			return false
		})
		_, low := o.LowScores.First(o.r, "")
		s.scoresOn = policy.Scores(o.r, o.Policies).Scores.Enabled
		s.anyLowScore = s.scoresOn && low != nil
		s.creditOn = policy.Credit(o.r, o.Policies).Credit.Enabled
		s.countsSales = policy.CountsSales(o.r, o.Policies)
		if s.samplesOrders = policy.FindBidPricing(o.r, o.Policies) != nil; s.samplesOrders {
			s.demandMap = o.DemandMap.Get(o.r, event.DestinationsKey)
		}
		s.services = s.services[:0]
		o.Services.Scan(o.r, "", func(_ string, service *event.DeliveryService) bool {
			s.services = append(s.services, service)
			return true
		})
	}
	o.sharedChecked = true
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
		found.ranksLast = s.anyLowScore && o.LowScores.Get(o.r, location) != nil
	}
	if before != nil && before.location < location {
		before.next = found
	}
	return found
}
