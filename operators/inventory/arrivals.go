package inventory

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Dated supply is stored by its time, since most orders want the earliest. In a large chain that says nothing about one
// store. So the stock index also lists it by location.

// Arrival is a row of that list.
type Arrival struct {
	Inbound string `v:"inbound"` // the key of the dated supply
}

// isBegun reports whether the SKU's index was ever begun. From then on all changes of dated supply are listed.
func (x *stockIndex) isBegun(c operators.Context) bool {
	return x.head.Stored(c, "") != nil
}

func (o *Operator) storeInbound(c operators.Context, location, key string, in Inbound) {
	o.inbound.Set(c, key, in)
	if o.index.isBegun(c) {
		o.index.arrivals.Set(c, arrivalRow(location, key), Arrival{Inbound: key})
	}
}

func (o *Operator) deleteInbound(c operators.Context, location, key string) {
	o.inbound.Delete(c, key)
	if o.index.isBegun(c) {
		o.index.arrivals.Delete(c, arrivalRow(location, key))
	}
}

// arrivalRow has hashes, so that it is never too long. Within a location the rows are in order of time.
func arrivalRow(location, key string) string {
	return arrivalPrefix(location) + key[:len(arrivalKey(0))] + operators.RowNumber(event.HashContent(nil, key))
}

func arrivalPrefix(location string) string {
	return operators.RowNumber(event.HashContent(nil, location))
}

// arrivalReader reads the dated supply.
type arrivalReader struct{ *txn }

// listArrivalsStep enters some of the dated supply that was there before the index. It returns where the next step begins, or "".
func (ar *arrivalReader) listArrivalsStep(from string) (next string) {
	o, c := ar.o, ar.c
	var keys []string
	o.inbound.ScanFrom(c, "", from, func(key string, _ *Inbound) bool {
		keys = append(keys, key)
		return len(keys) <= stepShelves
	})
	if len(keys) > stepShelves {
		keys, next = keys[:stepShelves], keys[stepShelves]
	}
	for _, key := range keys {
		in := ar.describeInbound(o.inbound.Stored(c, key))
		o.index.arrivals.Set(c, arrivalRow(in.Location, key), Arrival{Inbound: key})
	}
	return next
}

func (ar *arrivalReader) describeInbound(row *Inbound) event.Inbound {
	if row.Ordered != nil {
		return *row.Ordered
	}
	t, _ := ar.o.transfers.Get(ar.c, row.Document)
	return event.Inbound{Location: t.Location, Pool: t.Pool, Quantity: t.Coming(), Arrives: t.Arrives}
}

// listInbound lists what arrives from a time on.
func (ar *arrivalReader) listInbound(from state.Time) []event.Inbound {
	if !ar.o.inbound.HasRows(ar.c) {
		return nil
	}
	var rows []*Inbound
	ar.o.inbound.ScanFrom(ar.c, "", arrivalKey(from), func(_ string, in *Inbound) bool {
		rows = append(rows, in)
		return len(rows) < MaxInbound
	})
	if len(rows) == MaxInbound {
		operators.CountForgotten(ar.c, "later_arrivals", 1)
	}
	in := make([]event.Inbound, 0, len(rows))
	for _, row := range rows {
		in = append(in, ar.describeInbound(row))
	}
	return in
}

// Bounds of what is read for some locations.
const (
	// ownArrivals are read for each, however many the others have.
	ownArrivals = 16
	// Limit (stock): Open transfers and supplier orders per SKU that are scanned to find a location's inbound stock.
	// The limit applies only briefly, until the SKU's deliveries are first indexed by location.
	// Beyond (forgets reviewed_arrivals): Later deliveries do not count as on order. The metric counts truncated scans.
	maxUnlistedArrivals = 8192
)

// listInboundAt returns the dated supply of some locations from a key on, the earliest first. Beyond some number of rows
// each, they share some more. It reports whether that has left any out.
func (ar *arrivalReader) listInboundAt(locations []string, from string, each, shared int) (list []event.Inbound, isCut bool) {
	o, c := ar.o, ar.c
	if !o.inbound.HasRows(c) {
		return nil, false
	}
	if head := o.index.head.Stored(c, ""); head == nil || !head.HasArrivals {
		return ar.searchInbound(locations, from)
	}
	var keys []string
	for _, location := range locations {
		prefix, own := arrivalPrefix(location), each
		o.index.arrivals.ScanFrom(c, prefix, prefix+from[:min(len(from), len(arrivalKey(0)))], func(_ string, a *Arrival) bool {
			switch {
			case own > 0:
				own--
			case shared > 0:
				shared--
			default:
				isCut = true
				return false
			}
			if a.Inbound >= from {
				keys = append(keys, a.Inbound)
			}
			return true
		})
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		if in := ar.describeInbound(o.inbound.Stored(c, key)); slices.Contains(locations, in.Location) { // two may have one hash
			list = append(list, in)
		}
	}
	return list, isCut
}

// searchInbound is listInboundAt without the index.
func (ar *arrivalReader) searchInbound(locations []string, from string) (list []event.Inbound, isCut bool) {
	rows, next := ar.o.inbound.Page(ar.c, "", from, maxUnlistedArrivals)
	for i := range rows {
		if in := ar.describeInbound(&rows[i]); slices.Contains(locations, in.Location) {
			list = append(list, in)
		}
	}
	return list, next != ""
}

// findLaterInbound returns the key of the first dated supply that an answer has no room for, or "".
func (ar *arrivalReader) findLaterInbound() (later string) {
	listed := 0
	ar.o.inbound.ScanFrom(ar.c, "", arrivalKey(ar.c.LogTime()-maxOverdue), func(key string, _ *Inbound) bool {
		if listed == MaxInbound {
			later = key
		}
		listed++
		return later == ""
	})
	return later
}

// listLaterInbound returns what comes to the places of a search after the earliest [MaxInbound], and at most as many again.
func (ar *arrivalReader) listLaterInbound(q *event.PlaceQuestion) []event.Inbound {
	if !q.WithEmpty || len(q.Locations) == 0 || !ar.o.inbound.HasRows(ar.c) {
		return nil
	}
	later := ar.findLaterInbound()
	if later == "" {
		return nil
	}
	// Some rows may have the time of the first that is wanted, and be among the earliest all the same.
	const enough = 2 * MaxInbound
	// The shared rows go to the first place, whatever their dates. So each has enough of its own, unless the places are many.
	each := min(enough, max(ownArrivals, maxReviewedArrivals/len(q.Locations)))
	list, _ := ar.listInboundAt(q.Locations, later, each, enough)
	return list[:min(len(list), MaxInbound)]
}
