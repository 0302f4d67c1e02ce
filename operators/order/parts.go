package order

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// assignParts writes the chosen plan into the attempt's lines and returns the units
// assigned. Within a place pools give in order of their name, lines take in
// order of their number.
func (a *attempt) assignParts(result *sourcing.Choice) int64 {
	a.clearParts()
	var assigned int64
	line, want := 0, -1
	var taken []int64 // of the offers of the current SKU
	a.market.Distribute(&result.Best, func(w, place int, quantity int64) {
		s := &a.skus[w]
		if w != want {
			line, want = 0, w
			a.taken = slices.Grow(a.taken[:0], len(s.Offers))[:len(s.Offers)]
			taken = a.taken
			clear(taken)
		}
		assigned += quantity
		quantity /= a.market.ScaleOf(s.SKU)
		first := slices.IndexFunc(s.Offers, func(f sourcing.Offer) bool { return f.Place == place })
		for j := first; j < len(s.Offers) && s.Offers[j].Place == place; j++ {
			f := &s.Offers[j]
			for quantity > 0 && taken[j] < a.market.UsableUnits(f) {
				l := &s.lines[line]
				units := min(quantity, a.market.UsableUnits(f)-taken[j], l.Quantity-l.Forgone-orderrow.SumParts(l.Parts))
				if units == 0 {
					line++
					continue
				}
				if l.Parts == nil {
					l.Parts = a.parts.Make(1)[:0]
				}
				l.Parts = append(l.Parts, event.Part{Location: f.At.Location, Pool: f.At.Pool, Quantity: units})
				taken[j] += units
				quantity -= units
			}
		}
	})
	if a.holdsUnits() {
		a.keepHeld()
	}
	return assigned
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
		a.market.Places[k].Units = 0
	}
	a.tallied, a.used = true, a.used[:0]
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			for _, p := range s.lines[j].Parts {
				a.tallyPart(p.Location, p.Quantity*a.market.ScaleOf(s.SKU))
			}
			for _, p := range s.lines[j].Kept {
				a.tallyPart(p.Location, p.Quantity*a.market.ScaleOf(s.SKU))
			}
		}
	}
	if len(a.used) > 1 {
		slices.Sort(a.used)
	}
}

func (a *attempt) tallyPart(location string, units int64) {
	if k, known := a.market.FindPlace(location); known {
		if a.market.Places[k].Units == 0 && units > 0 {
			a.used = append(a.used, k)
		}
		a.market.Places[k].Units += units
	}
}

func (a *attempt) locationOf(capacity string) string {
	for i := range a.market.Places {
		if a.market.Places[i].Capacity == capacity {
			return a.market.Places[i].Location
		}
	}
	return ""
}

// quantityAt sums the parts at a location unscaled, as shipments count them off a [orderrow.Parcel].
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

// mustFail reports whether the order must be filled whole and the assigned parts fall short.
func (a *attempt) mustFail() bool {
	if a.policy.Allocation.PartialOrders && !a.market.SeeksStore() && !a.running.Move.IsWhole() {
		return false
	}
	for i := range a.skus {
		s := &a.skus[i]
		var open int64
		for j := range s.lines {
			if l := &s.lines[j]; !l.Waited {
				open += l.Quantity - l.AssignedUnits()
			}
		}
		if open > 0 && open > a.market.UsableInbound(s.SKU) {
			return true
		}
	}
	return false
}

// storeClaims writes the round's parts into the demands and marks their resources as claimed. It returns how many there are.
//
// A claim on stock is final, and its grant needs no confirmation, if no other claim will be refused. Should one be
// all the same, the grant is released like any other.
func (a *attempt) storeClaims() (claims int) {
	for i := range a.skus {
		if a.skus[i].hasParts() {
			claims++
		}
	}
	places := a.usedPlaces()
	for _, k := range places {
		if a.market.Places[k].Capacity != "" {
			claims++
		}
	}
	isFinal := claims == 1 || a.isUncontested()
	for i := range a.skus {
		s := &a.skus[i]
		for j := range s.lines {
			a.rows.SetDemand(&s.lines[j])
		}
		if s.hasParts() {
			a.markClaimed(a.rows.EditResource(s.resource.Key), isFinal)
		}
	}
	for _, k := range places {
		if key := a.market.Places[k].Capacity; key != "" {
			r, _ := a.rows.ReadResource(orderrow.KindCapacity + key)
			a.markClaimed(&r, false)
		}
	}
	return claims
}

// isUncontested reports whether the claims are made in the call that got the answers, which told of no other order's undecided or waiting claims.
func (a *attempt) isUncontested() bool {
	if a.level < feature.FinalClaims || a.shared.first == nil || a.head.Round != 1 {
		return false
	}
	a.resources = a.rows.ListResources(a.resources[:0], "")
	for _, r := range a.resources {
		if r.Survey != nil && r.Survey.HasQueue { // they may wait for a place that was not named
			return false
		}
		for i := range r.Places {
			if r.Places[i].Undecided > 0 {
				return false
			}
		}
	}
	return true
}

func (a *attempt) markClaimed(r *orderrow.Resource, final bool) {
	if r.State != orderrow.ResourceGranted || !planted.Is("allocation: a claim given back counts in the next round") {
		r.State = orderrow.ResourceClaimed
	}
	r.Round, r.Final = a.head.Round, final
	a.rows.SetResource(r)
}

// claimedRows are the resources this round claims, in row order.
func (a *attempt) claimedRows() []string {
	a.resources, a.keys = a.rows.ListResources(a.resources[:0], ""), a.keys[:0]
	for _, r := range a.resources {
		if r.IsClaimed(a.head) {
			a.keys = append(a.keys, r.Key)
		}
	}
	return a.keys
}
