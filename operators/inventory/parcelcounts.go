package inventory

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/inventory/journal"
	"anabranch.dev/state"
)

// A store may count the goods of a consignment before it reports their arrival. A count alone never ends a transit,
// because its surplus may have another cause. Once the arrival is reported too, it is backdated to the time before the
// count, so that it adds nothing. That is undone if the surplus is later explained or corrected.

// ParcelArrival is units of a consignment that were added to a shelf after its last count.
type ParcelArrival struct {
	Transfer  string     `v:"transfer"`
	Sent      state.Time `v:"sent"`    // event time
	Arrived   state.Time `v:"arrived"` // event time
	Units     int64      `v:"units"`
	Backdated int64      `v:"backdated"` // of Units: those that a count is taken to include
}

// noteArrival remembers units of a transfer that were added to a shelf, if the transfer is a consignment.
func (cs consigner) noteArrival(t *Transfer, sh *shelf, units int64, at state.Time) {
	if t.Earmark == nil || at <= sh.row.Counted || cs.c.Level() < feature.Parcels {
		return
	}
	row := movementKey(sh.at, at) + t.Document
	a, _ := cs.o.parcelArrivals.Get(cs.c, row)
	a.Transfer, a.Sent, a.Arrived, a.Units = t.Document, t.Began, at, a.Units+units
	cs.o.parcelArrivals.Set(cs.c, row, a)
}

// listArrivals returns the rows of the arrivals after a shelf's last count.
func (cs consigner) listArrivals(sh *shelf) []string {
	if !cs.o.parcelArrivals.HasRows(cs.c) {
		return nil
	}
	var rows []string // declared here, because the closure moves it to the heap
	from := movementKey(sh.at, sh.row.Counted+1)
	cs.o.parcelArrivals.ScanFrom(cs.c, sh.at.Key(), from, func(row string, _ *ParcelArrival) bool {
		rows = append(rows, row)
		return len(rows) <= maxMatchedParcels
	})
	return cs.limitMatches(rows)
}

// followArrival backdates units of a consignment that have just been added to a shelf and reserved. The count can
// include only as many units as were on hand without them.
func (cs consigner) followArrival(t *Transfer, sh *shelf, units int64) {
	if t.Earmark != nil {
		cs.backdateArrivals(sh, min(units, sh.row.OnHand-units))
	}
}

// backdateArrivals moves up to some units of the arrivals after a shelf's last count to the time before the count, as
// far as the count has a surplus. That is a presumption, so it never causes a shortfall.
func (cs consigner) backdateArrivals(sh *shelf, most int64) {
	most = min(most, sh.row.Difference, sh.row.OnHand-sh.row.Marks.Reserved)
	if most <= 0 {
		return
	}
	for _, row := range cs.listArrivals(sh) {
		a, _ := cs.o.parcelArrivals.Get(cs.c, row)
		if units := min(most, a.Units-a.Backdated); units > 0 && a.Sent < sh.row.Counted {
			cs.redateArrival(sh, row, a, units)
			most -= units
		}
	}
}

// restoreArrivals undoes backdateArrivals as far as the shelf's last count now lacks units.
func (cs consigner) restoreArrivals(sh *shelf) {
	if sh.row.Difference >= 0 {
		return
	}
	for _, row := range cs.listArrivals(sh) {
		a, _ := cs.o.parcelArrivals.Get(cs.c, row)
		if units := min(-sh.row.Difference, a.Backdated); units > 0 {
			cs.redateArrival(sh, row, a, -units)
		}
	}
}

// redateArrival moves units of an arrival to the time before the shelf's last count, or back if they are negative.
func (cs consigner) redateArrival(sh *shelf, row string, a ParcelArrival, units int64) {
	a.Backdated += units
	cs.o.parcelArrivals.Set(cs.c, row, a)
	from, to := a.Arrived, sh.row.Counted-1
	if units < 0 {
		from, to, units = to, from, -units
	}
	cs.bookMovement(sh, &cs.accounts.InTransit, units, to, journal.Cause{Kind: journal.TransferIn, Document: a.Transfer})
	cs.bookMovement(sh, &cs.accounts.InTransit, -units, from, journal.Cause{Kind: journal.Void, Document: a.Transfer})
}
