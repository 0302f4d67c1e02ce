package badday

import (
	"slices"

	"anabranch.dev/operators/event"
)

// returnSome brings back units of one item, or of a component that only one line can have supplied.
func (s *shop) returnSome(o *changingOrder) bool {
	it := o.basket[s.rand.IntN(len(o.basket))]
	if it.isDiscount() {
		return false
	}
	if kept := it.countWhole((*part).countKept); kept > 0 && !s.oneIn(4) {
		units := 1 + s.rand.Int64N(kept)
		var goods []lot
		for _, p := range it.parts {
			goods = append(goods, lot{p, units * p.each})
		}
		s.sendReturn(o, s.bookReturn(o, goods, []event.Line{it.nameUnits(units)}))
		return true
	}
	p := it.parts[s.rand.IntN(len(it.parts))]
	if p.countKept() == 0 || o.countKept(p.sku) > p.countKept() {
		return false
	}
	back := event.Line{Line: 1, SKU: p.sku, Quantity: 1 + s.rand.Int64N(p.countKept())}
	s.sendReturn(o, s.bookReturn(o, []lot{{p, back.Quantity}}, []event.Line{back}))
	return true
}

// countKept returns the customer's units of an SKU.
func (o *changingOrder) countKept(sku string) (units int64) {
	for _, p := range o.basket.listSold() {
		if p.sku == sku {
			units += p.countKept()
		}
	}
	return units
}

// returnEarly reports a return before the shipment of its goods.
func (s *shop) returnEarly(o *changingOrder) bool {
	if o.store != nil || !s.oneIn(3) {
		return false
	}
	sent := s.packShipment(o)
	if sent == nil {
		return false
	}
	g := sent.goods[0]
	if g.item.isBundle() || o.countKept(g.sku) > 0 { // the return could mean other units
		return false
	}
	s.bookShipment(o, sent)
	s.sendReturn(o, s.bookReturn(o, []lot{g}, []event.Line{g.item.nameUnits(g.units)}))
	s.sendShipment(o, sent)
	o.features["return before its shipment"] = true
	return true
}

// returnAll brings back all that the customer has, on lines with the return's own numbers. Some returns also list all
// discounts. The order's open units are then cancelled.
func (s *shop) returnAll(o *changingOrder) bool {
	var goods []lot
	var lines []event.Line
	for _, p := range o.basket.listSold() {
		if p.countKept() == 0 {
			continue
		}
		goods = append(goods, lot{p, p.countKept()})
		if !slices.ContainsFunc(lines, func(l event.Line) bool { return l.SKU == p.sku }) {
			lines = append(lines, event.Line{Line: int64(len(lines) + 1), SKU: p.sku, Quantity: o.countKept(p.sku)})
		}
	}
	if goods == nil {
		return false
	}
	discounts := o.basket.listParts((*item).isDiscount)
	if len(discounts) == 0 || countUnits(discounts, (*part).countOpen) > 0 || s.oneIn(2) {
		s.sendReturn(o, s.bookReturn(o, goods, lines))
		return true
	}
	for _, p := range discounts {
		lines = append(lines, event.Line{Line: int64(len(lines) + 1), SKU: p.sku, Quantity: 1, UnitPrice: p.price})
	}
	e := s.newOrderReturn(o, goods, lines)
	s.ledger.reverseOpenShares(o, e.Location)
	s.ledger.bookRefund(o, goods, e.Location)
	s.sendReturn(o, e)
	if s.cancelRest(o) {
		o.features["discount returned before a cancellation"] = true
	}
	return true
}

func (s *shop) bookReturn(o *changingOrder, goods []lot, lines []event.Line) *event.ReturnReceived {
	e := s.newOrderReturn(o, goods, lines)
	s.ledger.bookRefund(o, goods, e.Location)
	s.ledger.correctShares(o)
	return e
}

// newOrderReturn puts the goods on a store's shelves, unless they are damaged.
func (s *shop) newOrderReturn(o *changingOrder, goods []lot, lines []event.Line) *event.ReturnReceived {
	e := &event.ReturnReceived{Order: o.number, Document: s.newName("return"), Channel: "own_store",
		Location: s.pick(storePicks, storeLate), Currency: currency, Lines: lines}
	o.features["return"] = true
	if s.oneIn(5) {
		e.Reason, o.features["damaged return"] = "damaged", true
		return e
	}
	for _, g := range goods {
		if g.item.isGoods() {
			s.shelves[shelf{g.sku, e.Location}] += g.units
		}
	}
	return e
}

func (s *shop) sendReturn(o *changingOrder, e *event.ReturnReceived) {
	s.sendAbout(&o.purchase, 0, "return.received", e)
}
