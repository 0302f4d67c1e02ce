package order

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// This file finds the places of an [attempt] in the answers of its SKUs.

// findOffers lists the sites that any SKU names, and links each SKU's availability to them. Answers
// are sorted and mostly name the places of the one before, which spares looking up and sorting.
func (a *attempt) findOffers() {
	shared := a.o.loadShared()
	shared.beginLoad()
	a.sites = a.sites[:0]
	for i := range a.skus {
		s, last := &a.skus[i], &shared.first
		available := s.resource.Places
		offers := resizeBuffer(s.offers, len(available))
		for j := range available {
			at := &available[j]
			if next := last.next; next != nil && next.generation == shared.generation && next.location == at.Location {
				last = next
			} else if j == 0 || last.location != at.Location {
				last = a.o.findSite(at.Location, last)
			}
			offers[j] = offer{place: a.listSite(last, shared), at: at}
		}
		s.offers = offers
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				a.listSite(a.o.findSite(p.Location, nil), shared)
			}
		}
	}
	if len(a.sites) > maxPlaces || !isByLocation(a.sites) {
		a.renumberSites()
	}
}

// listSite returns a site's position among the attempt's.
func (a *attempt) listSite(s *site, shared *sharedData) int {
	if s.load != shared.loads {
		s.load, s.place, a.sites = shared.loads, len(a.sites), append(a.sites, s)
	}
	return s.place
}

func isByLocation(sites []*site) bool {
	for k := 1; k < len(sites); k++ {
		if before := sites[k-1]; before.next != sites[k] && before.location > sites[k].location {
			return false
		}
	}
	return true
}

// renumberSites sorts the sites by location, and drops those beyond [maxPlaces] with their offers.
func (a *attempt) renumberSites() {
	const dropped = -1
	moved := resizeBuffer(a.numbers, len(a.sites)) // by former position
	if a.numbers = moved; len(a.sites) > maxPlaces {
		for k := range moved {
			moved[k] = dropped
		}
		a.trimSites()
	}
	slices.SortFunc(a.sites, func(x, y *site) int { return strings.Compare(x.location, y.location) })
	for k, s := range a.sites {
		moved[s.place] = int64(k)
	}
	for i := range a.skus {
		kept := a.skus[i].offers[:0]
		for _, f := range a.skus[i].offers {
			if f.place = int(moved[f.place]); f.place != dropped {
				kept = append(kept, f)
			}
		}
		a.skus[i].offers = kept
	}
}

// claimedCovers makes sure that a place with claimed parts is among the places.
const claimedCovers = 1 << 30

// trimSites keeps [maxPlaces] of more sites: those that cover most, of equals the nearest.
func (a *attempt) trimSites() {
	covers, far := make([]int64, len(a.sites)), make([]int64, len(a.sites))
	for i := range a.skus {
		s := &a.skus[i]
		for _, f := range s.offers {
			covers[f.place] += event.WholeUnits(min(potentialATP(f.at), s.quantity), s.decimals)
		}
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				covers[a.o.findSite(p.Location, nil).place] += claimedCovers
			}
		}
	}
	if to := a.head.Destination; to != nil {
		around := reference.NewPoint(to.Lat, to.Lon)
		for k, s := range a.sites {
			if l := s.row; l != nil && (l.Lat != 0 || l.Lon != 0) {
				far[k] = around.Rank(l.Lat, l.Lon)
			}
		}
	}
	slices.SortFunc(a.sites, func(x, y *site) int {
		return cmp.Or(cmp.Compare(covers[y.place], covers[x.place]), cmp.Compare(far[x.place], far[y.place]), strings.Compare(x.location, y.location))
	})
	a.sites = a.sites[:maxPlaces]
}

// assessPlaces makes places of the sites.
func (a *attempt) assessPlaces() {
	if d := a.head.Destination; d != nil {
		a.to = reference.NewPosition(d.Lat, d.Lon)
	}
	shared, places := a.o.loadShared(), resizeBuffer(a.places, len(a.sites))
	clear(places)
	a.places = places
	for k, s := range a.sites {
		places[k].site = s
		a.assessPlace(&places[k], shared)
		a.anyLimited, a.anyOut = a.anyLimited || places[k].capacity != "", a.anyOut || places[k].why != ""
	}
}

// excludeOffers notes which offers may not be taken, and leaves each SKU's in order of place.
func (a *attempt) excludeOffers() {
	pol, places := a.policy.Allocation, a.places
	hasRules := len(pol.Pools) > 0 || a.rules != nil
	for i := range a.skus {
		s := &a.skus[i]
		offers, inOrder := s.offers, true
		if !hasRules && !a.anyLimited && !a.anyOut && isPlain(offers, pol.ConfidenceFloor) {
			continue
		}
		for j := range offers {
			f := &offers[j]
			p := &places[f.place]
			if hasRules || p.why != "" || f.at.Confidence < pol.ConfidenceFloor {
				f.why = a.exclusionReason(p, f.at, s)
			}
			if f.why != "" {
				a.anyExcluded = true
			} else if p.capacity != "" {
				p.offers += potentialATP(f.at)
			}
			inOrder = inOrder && (j == 0 || offers[j-1].place <= f.place)
		}
		if !inOrder {
			slices.SortStableFunc(offers, func(x, y offer) int { return x.place - y.place })
		}
	}
}

// isPlain reports whether offers are in order of place, and all confident enough.
func isPlain(offers []offer, floor state.Decimal) bool {
	last := 0
	for i := range offers {
		if offers[i].at.Confidence < floor || offers[i].place < last {
			return false
		}
		last = offers[i].place
	}
	return true
}

// findPlace finds a place by its location. That is mostly the one found or assigned last.
func (a *attempt) findPlace(location string) (k int, known bool) {
	if a.recent < len(a.places) && a.places[a.recent].location == location {
		return a.recent, true
	}
	a.recent, known = slices.BinarySearchFunc(a.sites, location, func(s *site, name string) int { return strings.Compare(s.location, name) })
	return a.recent, known
}
