package order

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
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
	at := slices.IndexFunc(d.deliveries, func(x event.Delivery) bool { return x.Location == p.Location && x.Backordered == backordered })
	if at < 0 {
		d.deliveries = append(d.deliveries, next)
	} else if old := &d.deliveries[at]; s.Arrives > max(old.ArrivesBy, old.ReadyAt) {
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
				if takeUnits(&units, coming) > 0 {
					d.addDelivery(&p, true)
				}
			})
		}
	}
	if len(d.deliveries) > 0 && !d.o.head.isReservation() {
		d.o.deliveries.Set(d.c, trade.ZeroPad(d.head.Attempt, 6), Deliveries{d.deliveries})
	}
}

// fixPresent makes the running attempt count its dates from the moment at which its decision can be out, which
// is later than log time while a backlog is read.
func (o *Order) fixPresent() {
	if o.head.extras().Pickup == nil && !o.loadShared().network.HasServices() {
		return
	}
	if now := operators.Present(o.c); now != o.head.Started {
		o.head.editExtras().Now = now
	}
}
