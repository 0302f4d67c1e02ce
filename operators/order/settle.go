package order

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// settleClaims keeps the parts that are granted, stock and capacity both, and
// releases every other claim of the round.
func (d *decision) settleClaims() {
	for i := range d.skus {
		s := &d.skus[i]
		if !d.isGranted(s.resource) {
			if s.resource.State == orderrow.ResourceClaimed && s.resource.Round == d.head.Round {
				d.requester.releaseClaim(orderrow.KindStock+s.Name, reasonReplan, nil)
			}
			d.dropParts(s, func(event.Part) bool { return true })
			continue
		}
		if !d.market.AnyLimited {
			continue
		}
		lost := d.dropParts(s, func(p event.Part) bool {
			k, _ := d.market.FindPlace(p.Location)
			return !d.capacityGranted(k)
		})
		if len(lost) > 0 {
			d.requester.releaseClaim(orderrow.KindStock+s.Name, reasonReplan, lost)
		}
	}
	if d.holdsUnits() {
		d.fallBackOnHeld()
	}
	if d.extras.Bundles {
		d.trimBundles()
	}
	d.failsWhole = d.mustFail()
	if d.failsWhole {
		d.releaseStock()
		if d.holdsUnits() {
			d.fallBackOnHeld()
		}
	}
	if d.rows.CountResources() > len(d.skus) {
		d.releaseUnusedCapacities()
	}
	for i := range d.skus {
		if s := &d.skus[i]; s.hasParts() && !s.resource.Final {
			d.DecideStock.Emit(d.c, s.Name, &event.HoldDecided{
				Order: d.c.Key(), Attempt: d.head.Attempt, Round: d.head.Round, Resource: s.Name,
			})
		}
	}
}

func (d *decision) releaseUnusedCapacities() {
	used := d.usedPlaces()
	for _, r := range d.rows.ListResources(nil, orderrow.KindCapacity) {
		if !slices.ContainsFunc(used, func(k int) bool { return orderrow.KindCapacity+d.market.Places[k].Capacity == r.Key }) {
			d.releaseCapacity(orderrow.ResourceOf(r.Key))
		}
	}
}

func (d *decision) isGranted(r *orderrow.Resource) bool {
	if r.State == orderrow.ResourceClaimed && planted.Is("allocation: no answer in time taken for a grant") {
		return r.Round == d.head.Round
	}
	return r.State == orderrow.ResourceGranted && r.Round == d.head.Round
}

// capacityGranted reports whether a place may send a parcel. One that was unlimited when its goods
// were claimed needs no grant.
func (d *decision) capacityGranted(k int) bool {
	p := &d.market.Places[k]
	if p.Capacity == "" || d.parcelGranted(p) {
		return true
	}
	if p.Schedule != nil {
		return !d.isCapacityClaimed(p.Location)
	}
	for day := range state.Time(sourcing.MaxParcelDays) {
		r, _ := d.rows.ReadResource(orderrow.KindCapacity + hold.CapacityKey(p.Location, d.head.Started+day*state.Day))
		if r.Round == d.head.Round {
			return false
		}
	}
	return true
}

func (d *decision) parcelGranted(p *sourcing.Place) bool {
	r, _ := d.rows.ReadResource(orderrow.KindCapacity + p.Capacity)
	return d.isGranted(&r)
}

// releaseStock gives everything back: the order is filled whole or not at all.
func (d *decision) releaseStock() {
	for i := range d.skus {
		if s := &d.skus[i]; s.hasParts() {
			d.requester.releaseClaim(orderrow.KindStock+s.Name, reasonReplan, nil)
		}
	}
	d.clearParts()
}

// releaseCapacity releases the claim on an unused parcel.
func (d *decision) releaseCapacity(key string) {
	r, _ := d.rows.ReadResource(orderrow.KindCapacity + key)
	if r.Round == d.head.Round && (r.State == orderrow.ResourceGranted || r.State == orderrow.ResourceClaimed) {
		d.requester.releaseClaim(orderrow.KindCapacity+key, reasonReplan, nil)
	}
}

// dropParts removes the parts that match fn from an SKU's lines and returns them.
func (d *decision) dropParts(s *skuDemand, fn func(p event.Part) bool) []event.HoldPart {
	var lost []event.HoldPart
	for i := range s.lines {
		l := &s.lines[i]
		if !slices.ContainsFunc(l.Parts, fn) {
			continue
		}
		var kept []event.Part
		for _, p := range l.Parts {
			if fn(p) {
				lost = append(lost, event.HoldPart{Line: l.Line, Location: p.Location, Pool: p.Pool, Quantity: p.Quantity})
				continue
			}
			kept = append(kept, p)
		}
		l.Parts, d.tallied = kept, false
	}
	return lost
}

// isCapacityClaimed reports whether this round has claimed a parcel of a location, on any day.
func (a *attempt) isCapacityClaimed(location string) bool {
	return slices.ContainsFunc(a.rows.ListResources(nil, orderrow.KindCapacity), func(r *orderrow.Resource) bool {
		key := orderrow.ResourceOf(r.Key)
		return r.Round == a.head.Round && key[:strings.LastIndexByte(key, '/')] == location
	})
}
