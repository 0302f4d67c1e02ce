package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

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
	unknown := expired - l.TakeFormer(location, expired, true, note)
	if unknown > 0 {
		note("", unknown)
	}
	l.Expired -= expired
	units -= expired
	if !sh.mayExceedOrder() {
		units = min(units, l.Reserved()+l.Backordered+l.Failed+l.Cancelled)
	}
	late := l.TakeFormer(location, units, false, note)
	late += l.TakeFormer(location, units-late, true, note)
	rest := late - elsewhere.takeParts(l, late, true, anyPart)
	if sh.head.ReadExtras().WasMoved { // the second place may not stop in time
		l.AddFormer(sh.c, elsewhere.taken, false)
	}
	rest -= sh.releaser.cancelBackorder(l, rest)
	for _, bucket := range []*int64{&l.Failed, &l.Cancelled} {
		rest -= orderrow.TakeUnits(bucket, rest)
	}
	if rest > 0 {
		sh.totals.restoreUnits(l, rest)
	}
	if len(gone.parts) > 0 {
		u.claims = append(u.claims, gone)
	}
	return expired + late
}

// mayExceedOrder reports whether former places can rightly have shipped more than the order still asks for. An edit
// may have removed units that had left, and after a move two places have been told to ship the same.
func (sh *shipping) mayExceedOrder() bool { return sh.rows.IsEdited() || sh.head.ReadExtras().WasMoved }

// findEarlierSender returns where a shipment is from that is older than all reservations, if only one place had
// units before them. Otherwise it returns "".
func (sh *shipping) findEarlierSender(at state.Time) (location string) {
	for _, l := range sh.rows.ListLines(nil) {
		if slices.ContainsFunc(l.Parts, func(p ReservedPart) bool { return p.Since <= at }) {
			return ""
		}
		for _, f := range l.Former {
			if location != "" && f.Location != location {
				return ""
			}
			location = f.Location
		}
	}
	if sh.head.Reserved == 0 {
		return ""
	}
	return location
}
