package order

import (
	"slices"

	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators/event"
)

// assignParts writes the chosen plan into the attempt's lines and returns the units
// assigned. Within a place pools give in order of their name, lines take in
// order of their number.
func (a *attempt) assignParts(result *choice) int64 {
	a.clearParts()
	var assigned int64
	line, want := 0, -1
	var taken []int64 // of the offers of the current SKU
	a.solve.distributeDemand(result.best.places, func(w, place int, quantity int64) {
		s := &a.skus[w]
		if w != want {
			line, want = 0, w
			a.numbers = resizeBuffer(a.numbers, len(s.offers))
			taken = a.numbers
			clear(taken)
		}
		assigned, a.recent = assigned+quantity, place
		quantity /= a.scaleOf(s)
		first := slices.IndexFunc(s.offers, func(f offer) bool { return f.place == place })
		for j := first; j < len(s.offers) && s.offers[j].place == place; j++ {
			f := &s.offers[j]
			for quantity > 0 && taken[j] < a.usableUnits(f) {
				l := &s.lines[line]
				units := min(quantity, a.usableUnits(f)-taken[j], l.Quantity-partsSum(l.Parts))
				if units == 0 {
					line++
					continue
				}
				if l.Parts == nil {
					l.Parts = a.o.scratch.parts.Make(1)[:0]
				}
				l.Parts = append(l.Parts, event.Part{Location: f.at.Location, Pool: f.at.Pool, Quantity: units})
				taken[j] += units
				quantity -= units
			}
		}
	})
	return assigned
}

func partsSum(parts []event.Part) int64 {
	var n int64
	for i := range parts {
		n += parts[i].Quantity
	}
	return n
}

func (a *attempt) clearParts() {
	a.tallied = false
	for i := range a.skus {
		for j := range a.skus[i].lines {
			a.skus[i].lines[j].Parts = nil
		}
	}
}

// storeClaims writes the round's parts into the demands and marks their resources as claimed. A sole
// claim is final.
func (a *attempt) storeClaims() {
	claims := 0
	for i := range a.skus {
		if a.skus[i].hasParts() {
			claims++
		}
	}
	places := a.usedPlaces()
	for _, k := range places {
		if a.places[k].capacity != "" {
			claims++
		}
	}
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			a.o.setDemand(&s.lines[j])
		}
		if s.hasParts() {
			a.markClaimed(a.o.editResource(s.resource.Key), claims == 1)
		}
	}
	for _, k := range places {
		if key := a.places[k].capacity; key != "" {
			r, _ := a.o.readResource(kindCapacity + key)
			a.markClaimed(&r, false)
		}
	}
}

func (a *attempt) markClaimed(r *Resource, final bool) {
	if r.State != resourceGranted || !planted.Is("allocation: a claim given back counts in the next round") {
		r.State = resourceClaimed
	}
	r.Round, r.Final = a.head.Round, final
	a.o.setResource(r)
}

// claimedRows are the resources this round claims, in row order.
func (a *attempt) claimedRows() []string {
	sc := a.o.scratch
	sc.resources, sc.keys = a.o.listResources(sc.resources[:0], ""), sc.keys[:0]
	for _, r := range sc.resources {
		if r.isClaimed(a.head) {
			sc.keys = append(sc.keys, r.Key)
		}
	}
	return sc.keys
}

// distributeDemand divides the demand among places, cheapest handling first, and calls fn for each piece in
// order of want.
func (p *problem) distributeDemand(places []int, fn func(want, place int, quantity int64)) {
	if len(places) == 1 {
		p.takeFromPlace(places[0], fn)
		return
	}
	byUnit := slices.Clone(places)
	slices.SortFunc(byUnit, p.unitOrder)
	has := make([]int64, len(p.places))
	for i := range p.wants {
		w := &p.wants[i]
		for _, a := range w.supply {
			has[a.place] = a.quantity
		}
		left := w.quantity
		for _, place := range byUnit {
			if take := min(left, has[place]); take > 0 {
				fn(i, place, take)
				left -= take
			}
		}
		for _, a := range w.supply {
			has[a.place] = 0
		}
	}
}

// takeFromPlace is distributeDemand for a single place.
func (p *problem) takeFromPlace(place int, fn func(want, place int, quantity int64)) {
	for i := range p.wants {
		w := &p.wants[i]
		for _, a := range w.supply {
			if take := min(w.quantity, a.quantity); a.place == place && take > 0 {
				fn(i, place, take)
			}
		}
	}
}
