package badday

import (
	"fmt"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const buyers = 30

func nameBuyer(n int) string { return fmt.Sprint("buyer-", n) }

func identify(buyer string) []event.Identifier {
	if buyer == "" {
		return nil
	}
	return []event.Identifier{{Type: "loyalty", Value: buyer, Authenticated: true}}
}

func (s *shop) newPurchase(kind string) purchase {
	return purchase{number: s.newName(kind), buyer: nameBuyer(s.rand.IntN(buyers)), origin: s.pick(storeServes, storeLate), placed: s.now}
}

// backdate puts a purchase before the return period. It loses its buyer, whose value would have decayed since.
func (p *purchase) backdate() { p.age, p.buyer = 3*state.Day, "" }

func (s *shop) drawPrice(least, most int64) state.Decimal {
	return state.Decimal(100*least+s.rand.Int64N(100*(most-least))) * state.One / 100
}

func (p *purchase) addLine(sku string, units int64, price state.Decimal) {
	p.lines = append(p.lines, &line{Line: event.Line{Line: int64(len(p.lines) + 1), SKU: sku, Quantity: units, UnitPrice: price}})
}

// fillBasket adds so many lines of plain goods, and perhaps a fee and discounts. It returns all lines as they are sent.
func (s *shop) fillBasket(p *purchase, goods int, hasCoupon bool) (lines []event.Line) {
	for _, i := range s.rand.Perm(len(plainGoods))[:goods] {
		p.addLine(plainGoods[i], 1+s.rand.Int64N(3), s.drawPrice(20, 60))
	}
	if s.oneIn(3) {
		s.counts["fee"]++
		p.addLine(skuFee, 1, s.drawPrice(2, 6))
	}
	if s.oneIn(4) {
		s.counts["discount on one product"]++
		p.addLine(p.lines[0].SKU, 1, -s.drawPrice(1, 9))
	}
	if hasCoupon || s.oneIn(3) {
		s.counts["discount on the basket"]++
		p.addLine(skuDiscount, 1, -s.drawPrice(1, 9))
	}
	spreadDiscounts(p.lines)
	for _, l := range p.lines {
		lines = append(lines, l.Line)
	}
	return lines
}

func (s *shop) placeOrder() {
	o := &order{purchase: s.newPurchase("order"), promise: s.now + promisedIn, neverCollects: s.oneIn(3), concerns: map[concern]period{}}
	o.isOrder, o.sale = true, "order:"+o.number
	s.orders, s.byNumber[o.number] = append(s.orders, o), o

	near, goods := s.locations[s.pick(stores...)], 1+s.rand.IntN(3)
	switch s.rand.IntN(12) {
	case 0, 1:
		o.pickup = &event.Pickup{Location: s.pick(storeServes, near.Location)}
	case 2:
		o.pickup = &event.Pickup{}
	case 3: // the cluster expects the parcel to take two days
		o.pickup, o.promise, goods = &event.Pickup{Location: storeServes, ShipToStore: true}, s.now+6*state.Day, s.rand.IntN(2)
		o.addLine(skuBulky, 1, s.drawPrice(20, 60))
	case 4, 5, 6:
		goods--
		o.addLine(s.pick(skuScarce, s.pick(rareGoods...), s.pick(rareGoods...)), 1, s.drawPrice(20, 60))
	case 7:
		o.backdate()
	}
	lines := s.fillBasket(&o.purchase, goods, s.presentCoupon(o))
	s.sendAbout(&o.purchase, o.age, "order.placed", &event.OrderPlaced{Order: o.number, Channel: "own_online", Location: o.origin, Currency: currency,
		Customer: identify(o.buyer), Destination: &event.Destination{Lat: near.Lat, Lon: near.Lon}, PromisedBy: o.promise, Pickup: o.pickup,
		Backorder: o.pickup == nil, Lines: lines})

	if s.oneIn(7) {
		s.runIn(0, 20, func() { s.cancelOrder(o) })
	}
	if s.oneIn(3) && !o.goesToStore() {
		s.runIn(0, 20, func() { s.cancelUnit(o) })
	}
	s.runAt(o.promise, func() { s.checkPromise(o) })
	s.runAt(s.now+promisedIn+15*state.Second, func() { s.giveUp(o) })
}

func (s *shop) cancelOrder(o *order) {
	if len(o.listOpenGoods()) == 0 {
		return
	}
	s.counts["cancelled whole"]++
	for _, l := range o.lines {
		l.cancelled += l.countOpen()
	}
	s.sendAbout(&o.purchase, 0, "order.cancelled", &event.OrderCancelled{Order: o.number, Document: s.newName("cancellation")})
}

// cancelUnit cancels one unit, unless it is the last.
func (s *shop) cancelUnit(o *order) {
	open := o.listOpenGoods()
	if len(open) == 0 || len(open) == 1 && open[0].countOpen() == 1 {
		return
	}
	s.counts["cancelled in part"]++
	l := open[s.rand.IntN(len(open))]
	l.cancelled++
	s.sendAbout(&o.purchase, 0, "order.cancelled", &event.OrderCancelled{Order: o.number, Document: s.newName("cancellation"), Lines: []event.Line{l.nameUnits(1)}})
}

// giveUp cancels an order that a location still has, so that the day ends with nothing reserved. Other orders stay as they are.
func (s *shop) giveUp(o *order) {
	for _, l := range o.listOpenGoods() {
		if l.lack == "" {
			s.cancelOrder(o)
		}
	}
}

func (s *shop) collectOrder(o *order) {
	tasks := o.listTasks()
	if o.neverCollects || len(tasks) == 0 || !tasks[0].isCalled {
		return
	}
	if o.goesToStore() {
		s.counts["collected what was shipped to the store"]++
	}
	store, lines := tasks[0].location, o.listOpenGoods()
	s.sendAbout(&o.purchase, 0, "order.collected", &event.OrderCollected{Order: o.number, Document: s.newName("handover"), Location: store, Lines: s.takeGoods(store, lines)})
	s.handOver(o, store, lines)
}

func (s *shop) sellAtTill() {
	p := new(s.newPurchase("receipt"))
	if s.oneIn(4) {
		p.backdate()
	}
	s.sendReceipt(p, s.fillBasket(p, 1+s.rand.IntN(3), false))
	s.planReturns(p)
}

// sendReceipt books the purchase's own lines. The printed ones may also have goods that come back.
func (s *shop) sendReceipt(p *purchase, printed []event.Line) {
	p.sale = "receipt:" + p.origin + "/" + p.number + "/" + p.formatDay()
	for _, l := range p.lines {
		if l.isGoods() {
			s.shelves[shelf{l.SKU, p.origin}] -= l.Quantity
		}
		s.ledger.bookSale(p, l, p.origin)
	}
	s.sendAbout(p, p.age, "sale.completed", &event.SaleCompleted{Receipt: p.number, Channel: "own_store", Location: p.origin, Currency: currency,
		Customer: identify(p.buyer), Lines: printed})
}
