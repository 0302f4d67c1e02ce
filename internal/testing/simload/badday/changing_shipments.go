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
func (s *shop) serveSome(o *changingOrder) bool {
	if o.store != nil {
		return s.servePickup(o)
	}
	sent := s.packShipment(o)
	if sent != nil {
		s.bookShipment(o, sent)
		s.sendShipment(o, sent)
	}
	return sent != nil
}

// packShipment chooses open goods. Most leave from where the last decision wants them.
func (s *shop) packShipment(o *changingOrder) *shipment {
	sent := &shipment{document: s.newName("parcel")}
	for _, i := range s.rand.Perm(len(o.basket)) {
		if it := o.basket[i]; it.isGoods() && (sent.goods == nil || s.oneIn(2)) {
			s.packItem(o, sent, it, false)
		}
	}
	if sent.goods == nil {
		return nil
	}
	sent.location = o.lastChosen[sent.goods[0].sku]
	if !slices.Contains(sources, sent.location) || s.oneIn(4) {
		sent.location = s.pick(sources...)
	}
	return sent
}

// packItem adds open units of an item: whole bundles, or parts as the warehouse knows them.
func (s *shop) packItem(o *changingOrder, sent *shipment, it *item, takesAll bool) {
	drawUnits := func(open int64) int64 {
		if takesAll || s.oneIn(2) {
			return open
		}
		return 1 + s.rand.Int64N(open)
	}
	whole := it.countWhole((*part).countOpen)
	if it.isBundle() && whole > 0 && !takesAll && s.oneIn(2) && sent.isNumberFree(it.Line.Line) {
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
		if p.decidedAs == 0 || s.oneIn(3) || !sent.isNumberFree(l.Line) { // then its price identifies it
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
func (s *shop) bookShipment(o *changingOrder, sent *shipment) {
	o.shipments = append(o.shipments, sent)
	for _, g := range sent.goods {
		s.shelves[shelf{g.sku, sent.location}] -= g.units
		s.ledger.bookShipped(o, g, sent.location)
	}
	for _, p := range o.basket.listParts(func(it *item) bool { return !it.isGoods() }) {
		s.ledger.bookShipped(o, lot{p, p.countOpen()}, "")
	}
}

func (s *shop) sendShipment(o *changingOrder, sent *shipment) {
	s.sendAbout(&o.purchase, 0, "order.shipped",
		&event.OrderShipped{Order: o.number, Document: sent.document, Location: sent.location, Lines: sent.lines})
}

// voidShipment takes back a shipment whose goods the customer has not returned. It repeats the shipment's lines.
func (s *shop) voidShipment(o *changingOrder) bool {
	if len(o.shipments) == 0 {
		return false
	}
	sent := o.shipments[s.rand.IntN(len(o.shipments))]
	if sent.isFinal || slices.ContainsFunc(sent.goods, func(g lot) bool { return g.countKept() < g.units }) {
		return false
	}
	sent.isFinal, o.features["void"] = true, true
	if sent.goods == nil {
		s.voidParcel(o, sent)
	}
	for _, g := range sent.goods {
		s.shelves[shelf{g.sku, sent.location}] += g.units
		s.ledger.bookVoided(o, g, sent.location)
		o.undecided += g.units
	}
	if countUnits(o.basket.listGoods(), (*part).countShipped) == 0 {
		for _, p := range o.basket.listParts(func(it *item) bool { return !it.isGoods() }) {
			s.ledger.bookVoided(o, lot{p, p.countKept()}, "")
		}
	}
	e := &event.ShipmentVoided{Order: o.number, Document: sent.document, Location: sent.location, Lines: sent.lines}
	if len(o.shipments) == 1 && s.oneIn(2) {
		e.Lines = nil
	}
	s.sendAbout(&o.purchase, 0, "shipment.voided", e)
	return true
}
