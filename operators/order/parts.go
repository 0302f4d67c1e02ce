package order

import (
	"slices"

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
				units := min(quantity, a.usableUnits(f)-taken[j], l.Quantity-l.Forgone-partsSum(l.Parts))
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
	if a.extras.Held {
		a.keepHeld()
	}
	return assigned
}

// distributeDemand divides the demand among places, cheapest handling first, and calls fn for each piece in
// order of want.
func (p *problem) distributeDemand(places []int, fn func(want, place int, quantity int64)) {
	if len(places) == 1 {
		p.takeFromPlace(places[0], fn)
		return
	}
	if p.priced {
		p.distributeByPrice(places, fn)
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
			l := &a.skus[i].lines[j]
			l.Parts, l.Kept = nil, nil
		}
	}
}

func (s *skuDemand) hasParts() bool {
	for i := range s.lines {
		if len(s.lines[i].Parts) > 0 {
			return true
		}
	}
	return false
}

// usedPlaces are the places that the lines' parts are at, in order. It also sums the parts in their
// units, in the attempt's decimals. The result is valid until the parts change.
func (a *attempt) usedPlaces() []int {
	if !a.tallied {
		a.tallyParts()
	}
	return a.used
}

func (a *attempt) tallyParts() {
	for _, k := range a.used {
		a.places[k].units = 0
	}
	a.tallied, a.used = true, a.used[:0]
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				a.tallyPart(p.Location, p.Quantity*a.scaleOf(s))
			}
			for _, p := range s.lines[j].Kept {
				a.tallyPart(p.Location, p.Quantity*a.scaleOf(s))
			}
		}
	}
	if len(a.used) > 1 {
		slices.Sort(a.used)
	}
}

func (a *attempt) tallyPart(location string, units int64) {
	if k, known := a.findPlace(location); known {
		if a.places[k].units == 0 && units > 0 {
			a.used = append(a.used, k)
		}
		a.places[k].units += units
	}
}

func (a *attempt) locationOf(capacity string) string {
	for i := range a.places {
		if a.places[i].capacity == capacity {
			return a.places[i].location
		}
	}
	return ""
}

// quantityAt sums the parts at a location unscaled, as shipments count them off a [Parcel].
func (a *attempt) quantityAt(location string) (n int64) {
	for i := range a.skus {
		n += a.skus[i].quantityAt(location)
	}
	return n
}

func (s *skuDemand) quantityAt(location string) (n int64) {
	for i := range s.lines {
		for _, p := range s.lines[i].Parts {
			if p.Location == location {
				n += p.Quantity
			}
		}
		for _, p := range s.lines[i].Kept {
			if p.Location == location {
				n += p.Quantity
			}
		}
	}
	return n
}
