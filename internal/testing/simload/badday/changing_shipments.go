package badday

import (
	"slices"

	"anabranch.dev/operators/event"
)

// shipment is a parcel to the customer, a handover, or a parcel to the pickup store.
type shipment struct {
	document, location string
	lines              []event.Line // as they were reported
	goods              []lot        // what the customer has got; nil for a parcel to the store
	isFinal            bool         // it is voided, or may have arrived at the store
}

// lot is some units of a part.
type lot struct {
	*part
	units int64
}

// serveSome ships open goods or hands them over, and reports whether there were any.
func (o *changingOrder) serveSome() bool {
	if o.store != nil {
		return o.servePickup()
	}
	sent := o.packShipment()
	if sent != nil {
		o.bookShipment(sent)
		o.sendShipment(sent)
	}
	return sent != nil
}

// packShipment chooses open goods. Most leave from where the last decision wants them.
func (o *changingOrder) packShipment() *shipment {
	sent := &shipment{document: o.newName("parcel")}
	for _, i := range o.rand.Perm(len(o.basket)) {
		if it := o.basket[i]; it.isGoods() && (sent.goods == nil || o.oneIn(2)) {
			o.packItem(sent, it, false)
		}
	}
	if sent.goods == nil {
		return nil
	}
	sent.location = o.lastChosen[sent.goods[0].sku]
	if !slices.Contains(sources, sent.location) || o.oneIn(4) {
		sent.location = o.pick(sources...)
	}
	return sent
}

// packItem adds open units of an item: whole bundles, or parts as the warehouse knows them.
func (o *changingOrder) packItem(sent *shipment, it *item, takesAll bool) {
	drawUnits := func(open int64) int64 {
		if takesAll || o.oneIn(2) {
			return open
		}
		return 1 + o.rand.Int64N(open)
	}
	whole := it.countWhole((*part).countOpen)
	if it.isBundle() && whole > 0 && !takesAll && o.oneIn(2) && sent.isNumberFree(it.Line.Line) {
		units := drawUnits(whole)
		sent.lines = append(sent.lines, it.nameUnits(units))
		for _, p := range it.parts {
			sent.goods = append(sent.goods, lot{p, units * p.each})
		}
		return
	}
	for _, p := range it.parts {
		if p.countOpen() == 0 {
			continue
		}
		l := event.Line{Line: p.decidedAs, SKU: p.sku, Quantity: drawUnits(p.countOpen())}
		if p.decidedAs == 0 || o.oneIn(3) || !sent.isNumberFree(l.Line) { // then its price identifies it
			l.Line, l.UnitPrice = it.Line.Line, p.price
			for !sent.isNumberFree(l.Line) {
				l.Line += 100
			}
		}
		sent.lines, sent.goods = append(sent.lines, l), append(sent.goods, lot{p, l.Quantity})
	}
}

func (sent *shipment) isNumberFree(number int64) bool {
	return !slices.ContainsFunc(sent.lines, func(l event.Line) bool { return l.Line == number })
}

// bookShipment hands goods over. Open fees and discounts go with them.
func (o *changingOrder) bookShipment(sent *shipment) {
	o.shipments = append(o.shipments, sent)
	for _, g := range sent.goods {
		o.shelves[shelf{g.sku, sent.location}] -= g.units
		o.ledger.bookShipped(o, g, sent.location)
	}
	for _, p := range o.basket.listParts(func(it *item) bool { return !it.isGoods() }) {
		o.ledger.bookShipped(o, lot{p, p.countOpen()}, "")
	}
}

func (o *changingOrder) sendShipment(sent *shipment) {
	o.sendAbout(&o.purchase, 0, "order.shipped",
		&event.OrderShipped{Order: o.number, Document: sent.document, Location: sent.location, Lines: sent.lines})
}

// voidShipment takes back a shipment whose goods the customer has not returned. It repeats the shipment's lines.
func (o *changingOrder) voidShipment() bool {
	if len(o.shipments) == 0 {
		return false
	}
	sent := o.shipments[o.rand.IntN(len(o.shipments))]
	if sent.isFinal || slices.ContainsFunc(sent.goods, func(g lot) bool { return g.countKept() < g.units }) {
		return false
	}
	sent.isFinal, o.features["void"] = true, true
	if sent.goods == nil {
		o.voidParcel(sent)
	}
	for _, g := range sent.goods {
		o.shelves[shelf{g.sku, sent.location}] += g.units
		o.ledger.bookVoided(o, g, sent.location)
		o.undecided += g.units
	}
	if countUnits(o.basket.listGoods(), (*part).countShipped) == 0 {
		for _, p := range o.basket.listParts(func(it *item) bool { return !it.isGoods() }) {
			o.ledger.bookVoided(o, lot{p, p.countKept()}, "")
		}
	}
	e := &event.ShipmentVoided{Order: o.number, Document: sent.document, Location: sent.location, Lines: sent.lines}
	if len(o.shipments) == 1 && o.oneIn(2) {
		e.Lines = nil
	}
	o.sendAbout(&o.purchase, 0, "shipment.voided", e)
	return true
}
