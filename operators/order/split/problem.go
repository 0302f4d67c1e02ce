package split

import "slices"

// Solver holds one problem, and finds a cheap plan for it. Its zero value is an empty problem, and it reuses its
// memory from one problem to the next.
type Solver struct {
	locations []location
	items     []item
	offers    []offer // by item
	shelves   []shelf // the same offers, by location

	floor int64 // what all units would cost at their cheapest offers; the offers' costs are above that

	best     []int32 // locations
	bestCost int64   // without floor
	opened   []int32 // the locations of the current node
	work     int64   // what is left of the budget
	width    int     // the most children of a node
	isCut    bool    // a child was left out for the width or the budget

	// Buffers.
	active   []int32
	touched  []int32
	children []child
	result   []int
}

// location is somewhere to send one parcel from.
type location struct {
	parcel int64

	// Of the node that is being bounded.
	useful int64 // the most units that it would send if it were opened
	gain   int64 // those of them that no open location has
	share  int64 // parcel / useful

	firstShelf, endShelf int32
	isFree               bool // it is neither open nor excluded
}

// item is the demand for one SKU.
type item struct {
	quantity        int64
	firstOffer, end int32
	open            []offer // of the open locations, cheapest first

	// Of the node that is being bounded.
	missing   int64 // units that no open location has
	dearest   int64 // cost of a unit that is taken from an open location
	price     int64 // the least that a unit costs at a free location, with its share of the parcel
	suppliers int32 // free locations that have the item
}

type offer struct {
	quantity, cost int64
	location       int32
}

type shelf struct{ item, offer int32 }

// Reset empties the problem.
func (s *Solver) Reset() { s.locations, s.items, s.offers = s.locations[:0], s.items[:0], s.offers[:0] }

// AddLocation adds a location whose parcel has a cost of 0 or more. Locations are numbered from 0.
func (s *Solver) AddLocation(parcel int64) {
	s.locations = append(s.locations, location{parcel: parcel})
}

// AddItem adds the demand for an SKU. Its offers must follow, and have that quantity together.
func (s *Solver) AddItem(quantity int64) {
	n := len(s.items)
	s.items = slices.Grow(s.items, 1)[:n+1]
	at := int32(len(s.offers))
	s.items[n] = item{quantity: quantity, firstOffer: at, end: at, open: s.items[n].open[:0]}
}

// AddOffer says what a location has of the last item, and what one unit costs there.
func (s *Solver) AddOffer(location int, quantity, cost int64) {
	it := &s.items[len(s.items)-1]
	s.offers = append(s.offers, offer{location: int32(location), quantity: min(quantity, it.quantity), cost: cost})
	it.end++
}

// prepare lists the offers by location, and takes off them what every plan pays. It reports false if sums of the
// costs could overflow.
func (s *Solver) prepare() bool {
	const most = 1 << 60
	room := int64(most)
	s.floor = 0
	for i := range s.items {
		it := &s.items[i]
		offers, least, highest := s.offers[it.firstOffer:it.end], int64(most), int64(0)
		for k := range offers {
			least, highest = min(least, offers[k].cost), max(highest, offers[k].cost)
			s.locations[offers[k].location].endShelf++
		}
		if highest > room/it.quantity {
			return false
		}
		room, s.floor = room-highest*it.quantity, s.floor+least*it.quantity
		for k := range offers {
			offers[k].cost -= least
		}
	}
	var next int32
	for j := range s.locations {
		l := &s.locations[j]
		if room -= l.parcel; room < 0 {
			return false
		}
		l.firstShelf, l.endShelf, l.isFree, next = next, next, true, next+l.endShelf
	}
	s.shelves = slices.Grow(s.shelves[:0], len(s.offers))[:len(s.offers)]
	for i := range s.items {
		for k := s.items[i].firstOffer; k < s.items[i].end; k++ {
			l := &s.locations[s.offers[k].location]
			s.shelves[l.endShelf] = shelf{item: int32(i), offer: k}
			l.endShelf++
		}
	}
	return true
}

func (s *Solver) listShelves(location int32) []shelf {
	l := &s.locations[location]
	return s.shelves[l.firstShelf:l.endShelf]
}

// openLocation adds a location to the current node.
func (s *Solver) openLocation(location int32) {
	s.locations[location].isFree, s.opened = false, append(s.opened, location)
	for _, at := range s.listShelves(location) {
		it, f := &s.items[at.item], s.offers[at.offer]
		k := len(it.open)
		it.open = append(it.open, f)
		for ; k > 0 && it.open[k-1].cost > f.cost; k-- {
			it.open[k] = it.open[k-1]
		}
		it.open[k] = f
		s.work -= int64(len(it.open) - k)
	}
}

// closeLast undoes the last openLocation, but leaves that location excluded.
func (s *Solver) closeLast() {
	location := s.opened[len(s.opened)-1]
	s.opened = s.opened[:len(s.opened)-1]
	for _, at := range s.listShelves(location) {
		it := &s.items[at.item]
		k := len(it.open) - 1
		for it.open[k].location != location {
			k--
		}
		it.open = append(it.open[:k], it.open[k+1:]...)
	}
}
