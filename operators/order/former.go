package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// A shipment may arrive after the event that took its reservation away, such as a count of the
// emptied shelf or a late cancellation. It is still valid from any place where the line had units.

// maxFormer is how many former places of a line are kept.
//
// Limit (orders): Places that a line remembers after its reservations there have ended, for a shipment that comes late.
// Beyond (forgets former_places): A shipment from an earlier one is taken like any other from where nothing is reserved, so it should name its lines.
const maxFormer = 8

// addFormer records where reservations ended.
func (l *Line) addFormer(c operators.Context, parts []event.HoldPart, expired bool) {
	former := append(make([]FormerPart, 0, len(l.Former)+len(parts)), l.Former...)
next:
	for _, p := range parts {
		for i := range former {
			if f := &former[i]; f.Location == p.Location && f.Pool == p.Pool && f.Expired == expired {
				f.Quantity += p.Quantity
				continue next
			}
		}
		former = append(former, FormerPart{Location: p.Location, Pool: p.Pool, Quantity: p.Quantity, Expired: expired})
	}
	operators.CountForgotten(c, "former_places", len(former)-maxFormer)
	l.Former = former[max(0, len(former)-maxFormer):]
}

// formerAt counts the units formerly reserved at a location.
func (l *Line) formerAt(location string) (units int64) {
	for _, f := range l.Former {
		if f.Location == location {
			units += f.Quantity
		}
	}
	return units
}

// takeFormer removes up to units former units at a location and calls fn for each pool.
func (l *Line) takeFormer(location string, units int64, expired bool, fn func(pool string, units int64)) (got int64) {
	former := l.Former[:0:0]
	for _, f := range l.Former {
		if n := min(units-got, f.Quantity); n > 0 && f.Location == location && f.Expired == expired {
			fn(f.Pool, n)
			f.Quantity -= n
			got += n
		}
		if f.Quantity > 0 {
			former = append(former, f)
		}
	}
	l.Former = former
	return got
}

// shipFormer ships units from a place where they were formerly reserved, and returns how many.
// Their replacement reservations are collected in elsewhere, for release.
func (sh *shipping) shipFormer(u, elsewhere *releaseBatch, l *Line, units int64, location string) int64 {
	if units == 0 || location == "" {
		return 0
	}
	gone := claimParts{claimKey: claimKey{sku: l.SKU}} // of no attempt
	note := func(pool string, units int64) {
		for i := range gone.parts {
			if p := &gone.parts[i]; p.Pool == pool {
				p.Quantity += units
				return
			}
		}
		gone.parts = append(gone.parts, event.HoldPart{Line: l.Line, Location: location, Pool: pool, Quantity: units})
	}
	expired := min(units, l.Expired)
	unknown := expired - l.takeFormer(location, expired, true, note)
	if unknown > 0 {
		note("", unknown)
	}
	l.Expired -= expired
	units -= expired
	if !sh.rows.isEdited() {
		units = min(units, l.Reserved()+l.Backordered+l.Failed+l.Cancelled)
	}
	late := l.takeFormer(location, units, false, note)
	late += l.takeFormer(location, units-late, true, note)
	rest := late - elsewhere.takeParts(l, late, true, anyPart)
	rest -= sh.releaser.cancelBackorder(l, rest)
	for _, bucket := range []*int64{&l.Failed, &l.Cancelled} {
		rest -= takeUnits(bucket, rest)
	}
	if rest > 0 {
		sh.totals.restoreUnits(l, rest)
	}
	if len(gone.parts) > 0 {
		u.claims = append(u.claims, gone)
	}
	return expired + late
}
