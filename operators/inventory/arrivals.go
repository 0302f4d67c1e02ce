package inventory

import (
	"maps"
	"slices"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Dated supply is stored by its time, since most orders want the earliest. In a large chain that says nothing about one
// store. So the stock index also lists it by location.

// Arrival is a row of that list.
type Arrival struct {
	Inbound string `v:"inbound"` // the key of the dated supply
}

// hasIndex reports whether the SKU's index was ever begun. From then on all changes of dated supply are listed.
func (o *Operator) hasIndex(c operators.Context) bool {
	return c.Level() >= feature.PlaceSearch && o.index.head.Stored(c, "") != nil
}

func (o *Operator) storeInbound(c operators.Context, location, key string, in Inbound) {
	o.inbound.Set(c, key, in)
	if o.hasIndex(c) {
		o.index.arrivals.Set(c, arrivalRow(location, key), Arrival{Inbound: key})
	}
}

func (o *Operator) deleteInbound(c operators.Context, location, key string) {
	o.inbound.Delete(c, key)
	if o.hasIndex(c) {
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

// listArrivalsStep enters some of the dated supply that was there before the index. It returns where the next step begins, or "".
func (o *Operator) listArrivalsStep(c operators.Context, from string) (next string) {
	var keys []string
	o.inbound.ScanFrom(c, "", from, func(key string, _ *Inbound) bool {
		keys = append(keys, key)
		return len(keys) <= stepShelves
	})
	if len(keys) > stepShelves {
		keys, next = keys[:stepShelves], keys[stepShelves]
	}
	for _, key := range keys {
		in := o.describeInbound(c, o.inbound.Stored(c, key))
		o.index.arrivals.Set(c, arrivalRow(in.Location, key), Arrival{Inbound: key})
	}
	return next
}

func (o *Operator) describeInbound(r operators.Reader, row *Inbound) event.Inbound {
	if row.Ordered != nil {
		return *row.Ordered
	}
	t, _ := o.transfers.Get(r, row.Document)
	return event.Inbound{Location: t.Location, Pool: t.Pool, Quantity: t.Coming(), Arrives: t.Arrives}
}

// listInboundAt returns the dated supply of some locations from a key on, the earliest first. Until the index is built, it reads all.
// Afterwards it reads at most a number for each location, and reports whether that has left any out.
func (o *Operator) listInboundAt(r operators.Reader, locations []string, from string, status indexState, most int) (list []event.Inbound, isCut bool) {
	if !o.inbound.HasRows(r) {
		return nil, false
	}
	keys := map[string]bool{}
	if status == indexBuilt {
		for _, location := range locations {
			prefix, left := arrivalPrefix(location), most
			o.index.arrivals.ScanFrom(r, prefix, prefix+from[:min(len(from), len(arrivalKey(0)))], func(_ string, a *Arrival) bool {
				if left == 0 {
					isCut = true
					return false
				}
				left--
				keys[a.Inbound] = a.Inbound >= from
				return true
			})
		}
	} else {
		o.inbound.ScanFrom(r, "", from, func(key string, _ *Inbound) bool {
			keys[key] = true
			return true
		})
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if in := o.describeInbound(r, o.inbound.Stored(r, key)); keys[key] && slices.Contains(locations, in.Location) {
			list = append(list, in)
		}
	}
	return list, isCut
}

// findLaterInbound returns the key of the first dated supply that an answer has no room for, or "".
func (o *Operator) findLaterInbound(c operators.Context) (later string) {
	listed := 0
	o.inbound.ScanFrom(c, "", arrivalKey(c.LogTime()-maxOverdue), func(key string, _ *Inbound) bool {
		if listed == MaxInbound {
			later = key
		}
		listed++
		return later == ""
	})
	return later
}

// listLaterInbound returns what comes to the places of a search after the earliest [MaxInbound], and at most as many again.
func (o *Operator) listLaterInbound(c operators.Context, q *event.PlaceQuestion, status indexState) []event.Inbound {
	if !q.WithEmpty || len(q.Locations) == 0 || !o.inbound.HasRows(c) {
		return nil
	}
	later := o.findLaterInbound(c)
	if later == "" {
		return nil
	}
	// Some rows may have the time of the first that is wanted, and be among the earliest all the same.
	list, _ := o.listInboundAt(c, q.Locations, later, status, 2*MaxInbound)
	return list[:min(len(list), MaxInbound)]
}
