package order

import (
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/state"
)

// addDelivery notes the dates of a place. Of several arrivals that one place waits for, the last counts.
func (d *decision) addDelivery(p *sourcing.Place, backordered bool) {
	next, isDated := d.market.DescribeDelivery(p)
	if !isDated {
		return
	}
	next.Backordered = backordered
	at := slices.IndexFunc(d.dates, func(x event.Delivery) bool { return x.Location == p.Location && x.Backordered == backordered })
	if at < 0 {
		d.dates = append(d.dates, next)
	} else if old := &d.dates[at]; p.Schedule.Arrives > max(old.ArrivesBy, old.ReadyAt) {
		*old = next
	}
}

// writeDeliveries dates the decision's places, and those whose supply its backorders wait for.
func (d *decision) writeDeliveries() {
	for _, k := range d.usedPlaces() {
		d.addDelivery(&d.market.Places[k], false)
	}
	waiting := map[string]int64{}
	for _, w := range d.waiting {
		waiting[w.SKU] += w.Quantity
	}
	for i := range d.skus {
		if units := waiting[d.skus[i].Name]; units > 0 {
			d.market.VisitInbound(d.skus[i].SKU, func(p sourcing.Place, coming int64) {
				awaited := orderrow.TakeUnits(&units, coming)
				if awaited > 0 {
					d.addDelivery(&p, true)
				}
			})
		}
	}
	if d.extras.Pickup.MayBeShipped() {
		x := d.head.EditExtras()
		x.ReadyAt = max(x.ReadyAt, sourcing.AlignReadyTimes(d.dates))
	}
	if len(d.dates) > 0 && !d.head.IsReservation() {
		d.storeDeliveries()
	}
}

// findReadyAtStore returns the ready_at that the decision gives the store of a pickup that may be shipped to it, or 0.
// It allows for the parcels of the sources.
func (d *decision) findReadyAtStore() state.Time {
	if !d.extras.Pickup.MayBeShipped() {
		return 0
	}
	at := slices.IndexFunc(d.dates, func(x event.Delivery) bool { return x.Location == d.extras.Store && !x.Backordered })
	if at < 0 {
		return 0
	}
	return d.dates[at].ReadyAt
}

const deliveriesPerRow = 256

func (d *decision) storeDeliveries() {
	row := ""
	for dates := range slices.Chunk(d.dates, d.shared.limits().deliveriesPerRow) {
		if row == "" {
			row = orderrow.AttemptRow(d.head.Attempt)
		} else {
			row += "+" // which sorts after the row before
		}
		d.deliveries.Set(d.c, row, orderrow.Deliveries{List: dates})
	}
}
