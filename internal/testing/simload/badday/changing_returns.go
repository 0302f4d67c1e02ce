package badday

import (
	"slices"

	"anabranch.dev/operators/event"
)

// returnSome brings back units of one item, or of a component that only one line can have supplied.
func (o *changingOrder) returnSome() bool {
	it := o.basket[o.rand.IntN(len(o.basket))]
	if it.isDiscount() {
		return false
	}
	if kept := it.countWhole((*part).countKept); kept > 0 && !o.oneIn(4) {
		units := 1 + o.rand.Int64N(kept)
		var goods []lot
		for _, p := range it.parts {
			goods = append(goods, lot{p, units * p.each})
		}
		o.sendReturn(o.bookReturn(goods, []event.Line{it.nameUnits(units)}))
		return true
	}
	p := it.parts[o.rand.IntN(len(it.parts))]
	if p.countKept() == 0 || o.countKept(p.sku) > p.countKept() {
		return false
	}
	back := event.Line{Line: 1, SKU: p.sku, Quantity: 1 + o.rand.Int64N(p.countKept())}
	o.sendReturn(o.bookReturn([]lot{{p, back.Quantity}}, []event.Line{back}))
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
func (o *changingOrder) returnEarly() bool {
	if o.store != nil || !o.oneIn(3) {
		return false
	}
	sent := o.packShipment()
	if sent == nil {
		return false
	}
	g := sent.goods[0]
	if g.item.isBundle() || o.countKept(g.sku) > 0 { // the return could mean other units
		return false
	}
	o.bookShipment(sent)
	o.sendReturn(o.bookReturn([]lot{g}, []event.Line{g.item.nameUnits(g.units)}))
	o.sendShipment(sent)
	o.features["return before its shipment"] = true
	return true
}

// returnAll brings back all that the customer has, on lines with the return's own numbers. Some returns also list all
// discounts. The order's open units are then cancelled.
func (o *changingOrder) returnAll() bool {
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
	if len(discounts) == 0 || countUnits(discounts, (*part).countOpen) > 0 || o.oneIn(2) {
		o.sendReturn(o.bookReturn(goods, lines))
		return true
	}
	for _, p := range discounts {
		lines = append(lines, event.Line{Line: int64(len(lines) + 1), SKU: p.sku, Quantity: 1, UnitPrice: p.price})
	}
	e := o.newOrderReturn(goods, lines)
	o.ledger.reverseOpenShares(o, e.Location)
	o.ledger.bookRefund(o, goods, e.Location)
	o.sendReturn(e)
	if o.cancelRest() {
		o.features["discount returned before a cancellation"] = true
	}
	return true
}

func (o *changingOrder) bookReturn(goods []lot, lines []event.Line) *event.ReturnReceived {
	e := o.newOrderReturn(goods, lines)
	o.ledger.bookRefund(o, goods, e.Location)
	o.ledger.correctShares(o)
	return e
}

// newOrderReturn puts the goods on a store's shelves, unless they are damaged.
func (o *changingOrder) newOrderReturn(goods []lot, lines []event.Line) *event.ReturnReceived {
	e := &event.ReturnReceived{Order: o.number, Document: o.newName("return"), Channel: "own_store",
		Location: o.pick(storePicks, storeLate), Currency: currency, Lines: lines}
	o.features["return"] = true
	if o.oneIn(5) {
		e.Reason, o.features["damaged return"] = "damaged", true
		return e
	}
	for _, g := range goods {
		if g.item.isGoods() {
			o.shelves[shelf{g.sku, e.Location}] += g.units
		}
	}
	return e
}

func (o *changingOrder) sendReturn(e *event.ReturnReceived) {
	o.sendAbout(&o.purchase, 0, "return.received", e)
}
