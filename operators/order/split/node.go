package split

import (
	"cmp"
	"math"
	"slices"
)

// A node of the search has some open locations, whose parcels are paid, and some excluded ones. The others are free.

// child is a free location that a node may open next.
type child struct {
	location int32
	bound    int64 // no plan with it costs less
	rank     int64 // the lowest is tried first
}

// node is what is known of all plans that add free locations to the open ones.
type node struct {
	parcels int64 // cost of the open locations
	cost    int64 // with that of the units that they have
	missing int64 // units that they lack
	bound   int64 // no such plan costs less

	mostGain    int64 // of one free location
	leastParcel int64 // of the free locations that have a missing unit
}

const unbounded = math.MaxInt64

// explore searches the plans of the current node. It leaves the node as it was.
func (s *Solver) explore(parcels int64) {
	n := node{parcels: parcels}
	s.serveItems(&n)
	if n.missing == 0 && n.cost < s.bestCost {
		s.best, s.bestCost = append(s.best[:0], s.opened...), n.cost
	}
	first := len(s.children)
	if s.measureLocations(&n) && n.parcels+n.priceParcelsFor(n.missing) < s.bestCost && s.priceItems(&n) {
		s.listChildren(&n)
	}
	for _, location := range s.touched {
		l := &s.locations[location]
		l.useful, l.gain = 0, 0
	}
	end, tried := len(s.children), 0
	for k := first; k < end; k++ {
		c := s.children[k]
		switch {
		case c.bound >= s.bestCost:
			s.locations[c.location].isFree = false
		case tried == s.width || s.work <= 0:
			s.isCut = true
		default:
			tried++
			s.openLocation(c.location)
			s.explore(parcels + s.locations[c.location].parcel)
			s.closeLast() // The later children need no plan with this location, because all of those have been tried.
		}
	}
	for _, c := range s.children[first:end] {
		s.locations[c.location].isFree = true
	}
	s.children = s.children[:first]
}

// serveItems takes each item from the open locations. It lists the items that a further location could improve.
func (s *Solver) serveItems(n *node) {
	n.cost, s.active = n.parcels, s.active[:0]
	for i := range s.items {
		it := &s.items[i]
		it.missing, it.dearest, it.price = it.quantity, 0, 0
		for k := 0; k < len(it.open) && it.missing > 0; k++ {
			f := &it.open[k]
			units := min(it.missing, f.quantity)
			it.missing, it.dearest, n.cost = it.missing-units, f.cost, n.cost+units*f.cost
		}
		s.work -= 1 + int64(len(it.open))
		n.missing += it.missing
		if it.missing > 0 || it.dearest > 0 {
			s.active = append(s.active, int32(i))
		}
	}
}

// countUseful returns the most units that a plan takes from an offer of a location that is not open yet.
func (it *item) countUseful(f *offer) int64 {
	if f.cost < it.dearest {
		return f.quantity
	}
	return min(f.quantity, it.missing)
}

// measureLocations finds what each free location could add. It reports whether together they have all missing units.
func (s *Solver) measureLocations(n *node) bool {
	locations, touched := s.locations, s.touched[:0]
	isFeasible := true
	for _, i := range s.active {
		it := &s.items[i]
		offers := s.offers[it.firstOffer:it.end]
		s.work -= int64(len(offers))
		var supply int64
		var suppliers int32
		for k := range offers {
			f := &offers[k]
			l, useful := &locations[f.location], it.countUseful(f)
			if !l.isFree || useful == 0 {
				continue
			}
			if l.useful == 0 {
				touched = append(touched, f.location)
			}
			l.useful, l.gain = l.useful+useful, l.gain+min(useful, it.missing)
			supply, suppliers = supply+useful, suppliers+1
		}
		it.suppliers, isFeasible = suppliers, isFeasible && supply >= it.missing
	}
	s.touched, n.leastParcel = touched, unbounded
	for _, location := range touched {
		if l := &locations[location]; l.gain > 0 {
			n.mostGain, n.leastParcel = max(n.mostGain, l.gain), min(n.leastParcel, l.parcel)
		}
	}
	return isFeasible && len(touched) > 0
}

// priceParcelsFor returns the least that the further parcels for some missing units cost.
func (n *node) priceParcelsFor(units int64) int64 {
	if units == 0 {
		return 0
	}
	return (units + n.mostGain - 1) / n.mostGain * n.leastParcel
}

// priceItems bounds each unit by the cheapest way to get it: from an open location, or from a free one with an equal
// share of its parcel. It reports whether the sum is below the best plan's cost.
func (s *Solver) priceItems(n *node) bool {
	locations := s.locations
	for _, location := range s.touched {
		l := &locations[location]
		l.share = l.parcel / l.useful
	}
	n.bound = n.parcels
	for _, i := range s.active {
		it := &s.items[i]
		offers, price := s.offers[it.firstOffer:it.end], it.dearest
		if it.missing > 0 {
			price = unbounded
		}
		s.work -= int64(len(offers))
		for k := range offers {
			f := &offers[k]
			if l := &locations[f.location]; l.useful > 0 {
				price = min(price, f.cost+l.share)
			}
		}
		if it.missing > 0 && price > (s.bestCost-n.bound)/it.missing {
			return false
		}
		it.price, n.bound = price, n.bound+it.missing*price
		for k, left := 0, it.quantity-it.missing; left > 0; k++ {
			units := min(left, it.open[k].quantity)
			left, n.bound = left-units, n.bound+units*min(price, it.open[k].cost)
		}
	}
	return n.bound < s.bestCost
}

// listChildren appends the locations of which a better plan must have one, the most promising first. Those are the
// suppliers of the missing item that has fewest. If nothing is missing, they are the locations that could pay for
// their parcel with cheaper units.
func (s *Solver) listChildren(n *node) {
	first := len(s.children)
	var rarest *item
	for _, i := range s.active {
		if it := &s.items[i]; it.missing > 0 && (rarest == nil || it.suppliers < rarest.suppliers) {
			rarest = it
		}
	}
	if rarest == nil {
		for _, location := range s.touched {
			s.considerChild(n, location, 0)
		}
	} else {
		for _, f := range s.offers[rarest.firstOffer:rarest.end] {
			if s.locations[f.location].isFree {
				s.considerChild(n, f.location, rarest.suppliers)
			}
		}
	}
	children := s.children[first:]
	s.work -= 4 * int64(len(children))
	slices.SortFunc(children, func(a, b child) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.location, b.location))
	})
}

// considerChild appends a location to the children, unless no better plan can have it. fewest is the number of
// suppliers of the rarest missing item.
func (s *Solver) considerChild(n *node, location, fewest int32) {
	const rarestWeight = 256
	l := &s.locations[location]
	bound := n.parcels + l.parcel + n.priceParcelsFor(n.missing-l.gain)
	if bound >= s.bestCost {
		return
	}
	unpaid := l.parcel // the part of the parcel that the items' prices do not include
	added := l.parcel  // about what the location adds to the cost
	var weight int64   // of the missing units that it has; rare ones count more
	shelves := s.listShelves(location)
	s.work -= int64(len(shelves))
	for _, at := range shelves {
		it, f := &s.items[at.item], &s.offers[at.offer]
		useful := it.countUseful(f)
		unpaid -= useful * max(0, it.price-f.cost)
		added -= useful * max(0, it.dearest-f.cost)
		if gain := min(useful, it.missing); gain > 0 {
			added, weight = added+gain*f.cost, weight+gain*int64(1+rarestWeight*fewest/it.suppliers)
		}
	}
	bound = max(bound, n.bound+unpaid)
	if bound < s.bestCost && (n.missing > 0 || added < 0) {
		s.children = append(s.children, child{location: location, bound: bound, rank: added / max(1, weight)})
	}
}
