package order

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
)

// A later attempt sources only some units, but pays attention to the order's other parcels. Units that join a parcel
// which is not picked yet cost no shipping and take no capacity. Any new parcel costs the split.

const (
	// Limit (orders): Unpicked parcels of an order that a later sourcing attempt can add units to.
	// Beyond (forgets open_parcels): Units for a further parcel's location are priced as a new parcel, and take capacity.
	maxOpenParcels = 32
	// Limit (orders): Order lines in which a later sourcing attempt looks for unpicked parcels.
	// Beyond (forgets open_parcels): A parcel with only later lines is not considered.
	maxParcelLines = 512
)

// describeEarlier tells the market of the order's other parcels and its missing SKUs.
func (a *attempt) describeEarlier() {
	e := &a.earlier
	*e = sourcing.Earlier{Open: e.Open[:0], HasMissingSKUs: a.rejections.HasRows(a.c)}
	a.market.Earlier, a.omitsParcels = e, false
	if a.head.IsReservation() {
		return
	}
	lines := 0
	a.rows.ScanLines(func(l *orderrow.Line) bool {
		if lines++; lines > maxParcelLines {
			a.omitsParcels = true
			return false
		}
		e.HasParcel = e.HasParcel || l.Shipped > 0 && !l.WithoutStock
		move := a.running.Move
		for i := range l.Parts {
			if part := &l.Parts[i]; move == nil || !move.Takes(part) {
				a.notePart(part)
			} else if !e.HasParcel {
				e.HasParcel = a.countDemanded(l) < move.CountMovable(l) // some units stay behind
			}
		}
		return true
	})
	if pickup := a.extras.Pickup; pickup != nil && !pickup.ShipToStore { // it is one visit to one store
		e.HasParcel = false
	}
}

// countDemanded returns how many units of a line the attempt is about.
func (a *attempt) countDemanded(l *orderrow.Line) int64 {
	a.demands = a.rows.ListDemands(a.demands[:0], l.SKU)
	if at := slices.IndexFunc(a.demands, func(d *orderrow.Demand) bool { return d.Line == l.Line }); at >= 0 {
		return a.demands[at].Quantity
	}
	return 0
}

// notePart notes the parcel of a reserved part.
func (a *attempt) notePart(part *orderrow.ReservedPart) {
	e, decision := &a.earlier, part.DecidedBy()
	e.HasParcel = true
	if e.FindOpen(part.Location) != nil || a.holdsUnits() || a.rows.IsPicked(part.Location, decision) {
		return
	}
	if len(e.Open) == maxOpenParcels {
		a.omitsParcels = true
		return
	}
	open := sourcing.OpenParcel{Location: part.Location, Attempt: findParcelOwner(a.c, a.parcels, decision, part.Location)}
	if parcel := a.parcels.Stored(a.c, orderrow.ParcelRow(open.Attempt, part.Location)); parcel != nil {
		open.Capacity = parcel.Capacity
	}
	open.Service = part.Service // which is stored only for deadlines
	if dates := a.earlierDates.Stored(a.c, orderrow.AttemptRow(decision)); dates != nil {
		isOfParcel := func(d event.Delivery) bool { return d.Location == part.Location && !d.Backordered }
		if at := slices.IndexFunc(dates.List, isOfParcel); at >= 0 {
			open.Service = dates.List[at].Service
		}
	}
	e.Open = append(e.Open, open)
}

// findParcelOwner returns the attempt whose parcel has the units that an attempt has reserved at a location.
func findParcelOwner(r operators.Reader, parcels operators.Table[orderrow.Parcel], attempt int64, location string) int64 {
	if p := parcels.Stored(r, orderrow.ParcelRow(attempt, location)); p != nil && p.Joins != 0 {
		return p.Joins
	}
	return attempt
}

// joinParcels adds the decision's units to the open parcels of their locations, and returns those locations.
func (d *decision) joinParcels() (locations []string) {
	if d.omitsParcels && !d.shared.isQuote {
		operators.CountForgotten(d.c, "open_parcels", 1)
	}
	for _, k := range d.usedPlaces() {
		if !d.market.Places[k].Joins {
			continue
		}
		open := d.earlier.FindOpen(d.market.Places[k].Location)
		locations = append(locations, open.Location)
		row := orderrow.ParcelRow(open.Attempt, open.Location)
		if parcel, isLimited := d.parcels.Get(d.c, row); isLimited {
			parcel.Reserved += d.quantityAt(open.Location)
			d.parcels.Set(d.c, row, parcel)
			d.parcels.Set(d.c, orderrow.ParcelRow(d.head.Attempt, open.Location), orderrow.Parcel{Joins: open.Attempt})
		}
	}
	return locations
}
