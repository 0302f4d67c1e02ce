package order

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/state"
)

// An attempt may begin with units that the order already holds: those of a reservation that it has taken
// over, or its own after a change of address. It chooses as though they were free, claims only what it
// needs beyond them, and releases the rest when it decides. So there is no moment in which another order
// could take them, and a refused claim falls back on them.

// maxHandedBytes keeps a handover far below what one node can send to another. A larger message would block its lane.
//
// Limit (orders): Size of the reserved stock list (SKU, location, pool) that an order takes over from a reservation.
// Beyond (refusal): The reservation is released and the order is sourced normally, as `order.changed` reports. Sourcing
// may run before the release, and fail for lack of stock.
const maxHandedBytes = 4 << 20

func weighHanded(parts []event.HandedPart) (bytes int) {
	for _, p := range parts {
		bytes += 20 + len(p.SKU) + weighPart(p.Part.Location, p.Part.Pool)
	}
	return bytes
}

// maxHeldBytes bounds the parts of a line that an attempt holds. Its [orderrow.Demand] has each twice: as held, and as kept.
//
// Limit (orders): Size of the list of stock pools in which units are reserved. The limit applies per line when an
// edited order is re-sourced, and per SKU when an order takes over a reservation.
// Beyond (refusal): An edited order is not re-sourced, and its `order.changed` says so. A reservation is released
// instead of taken over, and the order is sourced normally.
const maxHeldBytes = sourcing.LineRoom

// weighPart returns about the bytes of a [orderrow.ReservedPart].
func weighPart(location, pool string) int { return 20 + len(location) + len(pool) }

func weighParts(parts []orderrow.ReservedPart) (bytes int) {
	for _, p := range parts {
		bytes += weighPart(p.Location, p.Pool) + p.WeighDates()
	}
	return bytes
}

func (c *call) isTooWideToHold(l orderrow.Line) bool {
	return weighParts(l.Parts) > c.limits().heldBytes
}

// isTooWideToTake is isTooWideToHold for what a reservation hands over.
func (c *call) isTooWideToTake(parts []event.HandedPart) bool {
	bytes := map[string]int{}
	for _, p := range parts {
		bytes[p.SKU] += weighPart(p.Part.Location, p.Part.Pool)
		if bytes[p.SKU] > c.limits().heldBytes {
			return true
		}
	}
	return false
}

const reasonReaddressed = "readdressed"

// withHeld returns an SKU's availability as it would be without the order's held units.
func (s *skuDemand) withHeld() []event.Available {
	places := slices.Clone(s.Available)
	for i := range s.lines {
		for _, h := range s.lines[i].Held {
			at := slices.IndexFunc(places, func(at event.Available) bool { return at.Location == h.Location && at.Pool == h.Pool })
			if at < 0 {
				at, places = len(places), append(places, event.Available{Location: h.Location, Pool: h.Pool, Confidence: state.One})
			}
			p := &places[at]
			p.ATP, p.Reserved = p.ATP+h.Quantity, max(0, p.Reserved-h.Quantity)
			p.OnHand = max(p.OnHand, p.ATP)
		}
	}
	slices.SortStableFunc(places, func(a, b event.Available) int { return cmp.Compare(a.Location, b.Location) })
	return places
}

// keepHeld divides the assigned parts into the held units that are kept, and the rest, which is claimed.
func (a *attempt) keepHeld() {
	for i := range a.skus {
		lines := a.skus[i].lines
		var planned []event.Part
		open := make([]int64, len(lines))
		for j := range lines {
			for _, p := range lines[j].Parts {
				planned, open[j] = orderrow.AddPart(planned, p), open[j]+p.Quantity
			}
		}
		for j := range lines {
			lines[j].Parts = nil
			for _, h := range lines[j].Held {
				at := slices.IndexFunc(planned, h.IsAt)
				if at < 0 {
					continue
				}
				h.Quantity = orderrow.TakeUnits(&planned[at].Quantity, min(h.Quantity, open[j]))
				if h.Quantity > 0 {
					lines[j].Kept, open[j] = append(lines[j].Kept, h), open[j]-h.Quantity
				}
			}
		}
		for j := range lines {
			for k, p := range planned {
				p.Quantity = orderrow.TakeUnits(&planned[k].Quantity, open[j])
				if p.Quantity > 0 {
					lines[j].Parts, open[j] = append(lines[j].Parts, p), open[j]-p.Quantity
				}
			}
		}
	}
	a.tallied = false
}

// fallBackOnHeld keeps held units for those that were not granted, unless their place may not serve the order. What
// an earlier decision has named is kept even if it comes late: a corrected address must not cost an order its goods.
// For the same reason it is kept if the attempt fails whole.
func (d *decision) fallBackOnHeld() {
	for i := range d.skus {
		s := &d.skus[i]
		for j := range s.lines {
			l := &s.lines[j]
			for _, h := range l.ListUnkept() {
				h.Quantity = min(h.Quantity, l.Quantity-l.AssignedUnits())
				if h.Quantity > 0 && d.mayKeep(s, &h) {
					l.Kept, d.tallied = append(slices.Clip(l.Kept), h), false
				}
			}
		}
	}
}

func (d *decision) mayKeep(s *skuDemand, h *orderrow.ReservedPart) bool {
	named := h.DecidedBy() > 0
	if used := d.usedPlaces(); d.failsWhole && !named || d.market.SeeksStore() && len(used) > 0 && d.market.Places[used[0]].Location != h.Location {
		return false
	}
	return slices.ContainsFunc(s.Offers, func(f sourcing.Offer) bool {
		return f.At.Location == h.Location && f.At.Pool == h.Pool && (f.Why == "" || f.Why == sourcing.WhyCapacity || named && (sourcing.IsTooLate(f.Why) || f.Why == sourcing.WhyIncomplete))
	})
}

// releaseHeld frees the held units that are not kept. To the outside, all that an earlier decision has
// named are released, and this decision names those that are kept anew.
func (d *decision) releaseHeld() {
	named, freed, released := d.releaser.newReleaseBatch(), d.releaser.newReleaseBatch(), d.totals.newTotal(trade.OutcomeReleased)
	for i := range d.skus {
		for _, want := range d.skus[i].lines {
			l, _ := d.rows.ReadLine(want.Line)
			for _, h := range want.ListUnkept() {
				freed.recordPart(&l, &h, h.Quantity)
				if units := min(h.Quantity, l.Quantity-l.FormerAt(h.Location)); h.DecidedBy() > 0 && units > 0 { // they may have left already
					l.AddFormer(d.c, []event.HoldPart{{Location: h.Location, Pool: h.Pool, Quantity: units}}, false)
					d.rows.SetLine(&l)
				}
			}
			var units int64
			for _, h := range want.Held {
				if h.DecidedBy() > 0 {
					named.recordPart(&l, &h, h.Quantity)
					units += h.Quantity
				}
			}
			released.addLine(units, l.UnitPrice, l.Decimals)
		}
	}
	for _, k := range d.usedPlaces() {
		if row := d.findOwnParcel(d.market.Places[k].Location); row != "" {
			parcel, _ := d.parcels.Get(d.c, row)
			parcel.Reserved = d.quantityAt(d.market.Places[k].Location)
			d.parcels.Delete(d.c, row)
			d.parcels.Set(d.c, orderrow.ParcelRow(d.head.Attempt, d.market.Places[k].Location), parcel)
		}
	}
	freed.releaseClaims(reasonReaddressed)
	named.shrinkParcels(reasonReaddressed)
	named.publishRelease(reasonReaddressed)
	released.emit()
}

// findOwnParcel returns the row of a parcel that has nothing but held units, or "". It serves the attempt, which so
// needs no capacity of that place.
func (a *attempt) findOwnParcel(location string) string {
	if !a.holdsUnits() || !a.parcels.HasRows(a.c) {
		return ""
	}
	held := a.sumHeldAt(location)
	for _, attempt := range slices.Sorted(maps.Keys(held)) {
		row := orderrow.ParcelRow(attempt, location)
		p := a.parcels.Stored(a.c, row)
		if p != nil && p.Reserved > 0 && p.Reserved == held[attempt] {
			return row
		}
	}
	return ""
}

// sumHeldAt returns the held units at a location, by the earlier attempt whose parcel has them.
func (a *attempt) sumHeldAt(location string) map[int64]int64 {
	units := map[int64]int64{}
	for i := range a.skus {
		for _, l := range a.skus[i].lines {
			for _, h := range l.Held {
				if attempt := h.DecidedBy(); h.Location == location && attempt > 0 && attempt < a.head.Attempt {
					units[findParcelOwner(a.c, a.parcels, attempt, location)] += h.Quantity
				}
			}
		}
	}
	return units
}

// writeKept gives a line its kept units back, and returns them with the new parts as the decision names them.
func (d *decision) writeKept(line *orderrow.Line, want *orderrow.Demand, expires state.Time) (parts []event.Part) {
	for _, k := range want.Kept {
		k.Decision, k.Expires = d.head.Attempt, expires
		line.Parts, parts = append(line.Parts, k), orderrow.AddPart(parts, k.Place())
	}
	for _, p := range want.Parts {
		parts = orderrow.AddPart(parts, p)
	}
	return parts
}
