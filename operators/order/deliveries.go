package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/trade"
)

// Deliveries is the row with the dates of one decision.
type Deliveries struct {
	List []event.Delivery `v:"list"`
}

// addDelivery notes the dates of a place. Of several arrivals that one place waits for, the last counts.
func (d *decision) addDelivery(p *sourcing.Place, backordered bool) {
	s := p.Schedule
	if s == nil || s.Arrives == 0 {
		return
	}
	next := event.Delivery{Location: p.Location, ReadyAt: s.Arrives, Backordered: backordered}
	if s.Service != nil {
		next.Service, next.Price, next.Currency = s.Service.Service, s.Service.Price, cmp.Or(s.Service.Currency, d.market.CostCurrency())
		next.ShipsBy, next.ArrivesBy, next.ReadyAt = s.Leaves, s.Arrives, 0
	}
	at := slices.IndexFunc(d.dates, func(x event.Delivery) bool { return x.Location == p.Location && x.Backordered == backordered })
	if at < 0 {
		d.dates = append(d.dates, next)
	} else if old := &d.dates[at]; s.Arrives > max(old.ArrivesBy, old.ReadyAt) {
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
				awaited := takeUnits(&units, coming)
				if awaited > 0 {
					d.addDelivery(&p, true)
				}
			})
		}
	}
	if len(d.dates) > 0 && !d.head.isReservation() {
		d.deliveries.Set(d.c, trade.ZeroPad(d.head.Attempt, 6), Deliveries{d.dates})
	}
}
