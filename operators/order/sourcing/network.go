package sourcing

import (
	"cmp"
	"encoding/binary"

	"anabranch.dev/operators"
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/operators/reference"
)

// Network is the reference data of all places, cached from order to order. Its tables are set once.
type Network struct {
	Locations   operators.Broadcast[event.Location]
	Products    operators.Broadcast[event.Product]
	Services    operators.Broadcast[event.DeliveryService]
	Rates       operators.Broadcast[event.ExchangeRate]
	Acceptances operators.Broadcast[event.Acceptance] // of the places that have a low acceptance
	LowScores   operators.Broadcast[event.LowScore]

	Zones reference.TimeZones
	Atlas atlas.Atlas // of a large chain; otherwise it is empty

	chain     chain
	lowPlaces placeset.Set // the numbered places that have a low score

	servicesSeen, lowScoresSeen operators.TableVersion

	anyLowAcceptance bool                     // mostly there is none, and then no place needs to be looked up
	anyLowScore      bool                     // some place has one
	anyLocated       bool                     // some place has coordinates; otherwise none ranks last for lacking them
	services         []*event.DeliveryService // by name
	sites            map[string]*Site
	first            Site   // heads the chain of next pointers, and is no place itself
	generation       uint64 // counts the changes of what sites cache
	loads            uint64 // counts the loads of markets
}

// Site caches a location's reference data across orders, and its position in the market being loaded.
type Site struct {
	Location string
	Initials uint64 // the first eight bytes of Location, big-endian

	row        *event.Location    // [unknownPlace] if there is none
	position   reference.Position // of row
	traits     traits
	hours      opening
	generation uint64 // in which those were read
	next       *Site  // followed it in an earlier answer, so probably will again; it sorts after this one

	load  uint64 // number of the last load that listed it
	place int    // its position in that list
}

// unknownPlace is a place without reference data.
var unknownPlace event.Location

// maxSites bounds the memory of sites: stock events may name any location.
const maxSites = 1 << 16

// Refresh must be called before the first order, and whenever a broadcast table may have changed.
func (n *Network) Refresh(r operators.Reader, scoresOn bool) {
	hadLowScore, edition := n.anyLowScore, n.Atlas.Edition
	_, lowAcceptance := n.Acceptances.First(r, "")
	_, lowScore := n.LowScores.First(r, "")
	n.anyLowAcceptance, n.anyLowScore = lowAcceptance != nil, scoresOn && lowScore != nil
	n.Zones.UseLevel(operators.LevelOf(r))
	n.Atlas.Refresh(r)

	if n.Atlas.Edition != edition {
		n.anyLocated = false
		n.Locations.Scan(r, "", func(_ string, l *event.Location) bool {
			n.anyLocated = traitsOf(l)&lacksPosition == 0
			return !n.anyLocated
		})
	}
	isRescored := n.lowScoresSeen.Update(r, n.LowScores.ReadPort)
	if isRescored || n.anyLowScore != hadLowScore || n.Atlas.Edition != edition {
		n.generation++
		n.lowPlaces = n.lowPlaces[:0]
		if n.anyLowScore {
			n.lowPlaces = atlas.CollectRows(n.lowPlaces, &n.Atlas, r, n.LowScores)
		}
	}
	if isChanged := n.servicesSeen.Update(r, n.Services.ReadPort); isChanged {
		n.services, n.chain.edition = n.services[:0], 0
		n.Services.Scan(r, "", func(_ string, service *event.DeliveryService) bool {
			n.services = append(n.services, service)
			return true
		})
	}
}

// HasServices reports whether any delivery service is described.
func (n *Network) HasServices() bool { return len(n.services) > 0 }

// describeNumbered makes a site stand for a numbered place, without looking anything up.
func (n *Network) describeNumbered(s *Site, place int) {
	at := &n.Atlas.Places[place]
	s.Location, s.row = at.Location, rowOf(at)
	s.setTraits(n.lowPlaces.Has(place), n.Atlas.Deleted.Has(place))
}

func (s *Site) setTraits(isLow, isGone bool) {
	s.traits = traitsOf(s.row)
	if isLow {
		s.traits |= hasLowScore
	}
	if isGone {
		s.traits |= isDeleted
	}
}

// beginLoad starts a new list of sites.
func (n *Network) beginLoad() {
	n.loads++
	if n.sites == nil || len(n.sites) >= maxSites {
		n.sites, n.first.next = map[string]*Site{}, nil
	}
}

// findSite returns a location's site, and remembers it as the one that follows another. It must
// come after [Network.beginLoad].
func (n *Network) findSite(r operators.Reader, location string, before *Site) *Site {
	found := n.sites[location]
	if found == nil {
		var initials [8]byte
		copy(initials[:], location)
		found = &Site{Location: location, Initials: binary.BigEndian.Uint64(initials[:])}
		n.sites[location] = found
	}
	if found.generation != n.generation {
		row := cmp.Or(n.Locations.Get(r, location), &unknownPlace)
		if row != found.row {
			found.position = reference.NewPosition(row.Lat, row.Lon)
		}
		found.row, found.generation = row, n.generation
		found.hours = opening{}
		found.setTraits(n.anyLowScore && n.LowScores.Get(r, location) != nil, n.Atlas.Deletions.Get(r, location) != nil)
	}
	if before != nil && before.Location < location {
		before.next = found
	}
	return found
}
