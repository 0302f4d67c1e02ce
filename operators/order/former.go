package order

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/order/orderrow"
)

// shipFormer ships units from a place where they were formerly reserved, and returns how many.
// Their replacement reservations are collected in elsewhere, for release.
func (sh *shipping) shipFormer(u, elsewhere *releaseBatch, l *orderrow.Line, units int64, location string) int64 {
	if units == 0 || location == "" {
		return 0
	}
	gone := claimParts{claimKey: claimKey{sku: l.SKU}} // of no attempt
	note := func(pool string, units int64) {
		gone.parts = hold.AddUnits(gone.parts, event.HoldPart{Line: l.Line, Location: location, Pool: pool}, units)
	}
	expired := min(units, l.Expired)
	unknown := expired - l.TakeFormer(location, expired, true, note)
	if unknown > 0 {
		note("", unknown)
	}
	l.Expired -= expired
	units -= expired
	if !sh.rows.MayExceedOrder() {
		units = min(units, l.Reserved()+l.Backordered+l.Failed+l.Cancelled)
	}
	late := l.TakeFormer(location, units, false, note)
	late += l.TakeFormer(location, units-late, true, note)
	rest := late - elsewhere.takeParts(l, late, true, anyPart)
	if sh.head.ReadExtras().WasMoved() { // the second place may not stop in time
		l.AddFormer(sh.c, elsewhere.taken, false)
	}
	rest -= sh.releaser.cancelBackorder(l, rest)
	rest -= l.TakeFailed(rest)
	rest -= orderrow.TakeUnits(&l.Cancelled, rest)
	if rest > 0 {
		sh.totals.restoreUnits(l, rest)
	}
	if len(gone.parts) > 0 {
		u.claims = append(u.claims, gone)
	}
	return expired + late
}
