package simload

import (
	"fmt"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// shopOrder is what the shop knows of an order.
type shopOrder struct {
	versions  []*event.OrderPlaced
	guarded   bool // of guarded goods
	unordered bool // its events may overtake each other
	decisions int
	parts     []part // of the last decision that had any, and not shipped yet

	parcels                               []parcel // that are out
	cancelled                             bool     // at some time, wholly or in part
	ready, shipped, returned, substituted bool
	lateSubstitute                        bool // one was shipped for units that may have been cancelled or shipped
}

// parcel is a shipment, with the goods that were in it.
type parcel struct {
	shipment *event.OrderShipped
	moved    []movement
}

// cart is what the shop knows of a reservation.
type cart struct {
	decision *event.ReservationDecided
	live     bool // it was decided before its only order was placed, and has not been changed, cancelled or left to expire
}

func (o *shopOrder) newest() *event.OrderPlaced { return o.versions[len(o.versions)-1] }

// isDoubtful reports whether the product may rightly not know of goods that the shop has shipped.
func (o *shopOrder) isDoubtful() bool { return o.unordered || o.lateSubstitute }

func (w *Orders) sendAbout(o *shopOrder, kind string, payload state.Visitable, moved ...movement) {
	w.send(retail.TopicSales, payload, report{kind: kind, order: o, moved: moved})
}

// await calls then once done is true, or the shop has lost patience.
func (w *Orders) await(done func() bool, then func()) {
	var look func()
	until := w.now + 5*state.Second
	look = func() {
		if done() || w.now > until {
			then()
		} else {
			w.schedule(1, look)
		}
	}
	look()
}

func (w *Orders) drawDestination() *event.Destination {
	return &event.Destination{Lat: state.Decimal(50+w.rand.IntN(4)) * state.One, Lon: state.Decimal(8+w.rand.IntN(4)) * state.One,
		Region: pick(w.rand, []string{"home", "home", "abroad", "overseas"})}
}

// drawPickup names a store, or asks for the nearest.
func (w *Orders) drawPickup() *event.Pickup {
	return &event.Pickup{Location: pick(w.rand, append([]string{"", ""}, shopPlaces[1:]...))}
}

// drawOrder makes up an order.
func (w *Orders) drawOrder(guarded bool) *event.OrderPlaced {
	e := &event.OrderPlaced{Order: fmt.Sprintf("o-%d", len(w.orders)), Channel: "own_online", Currency: "EUR", Destination: w.drawDestination(),
		Backorder: !guarded && w.oneIn(5)}
	add := func(sku string, units int64, price state.Decimal) {
		e.Lines = append(e.Lines, event.Line{Line: int64(len(e.Lines) + 1), SKU: sku, Quantity: units, UnitPrice: price * state.One})
	}
	goods := looseGoods
	if guarded {
		goods = guardedGoods
	} else if w.oneIn(5) {
		add(bundleSKU, 1+w.rand.Int64N(2), 12)
	}
	for len(e.Lines) == 0 || w.oneIn(3) {
		add(pick(w.rand, goods), 1+w.rand.Int64N(3), 5)
	}
	if w.oneIn(6) {
		add(feeSKU, 1, 3)
	}
	if w.oneIn(8) {
		add(discountSKU, 1, -2)
	}
	switch w.rand.IntN(8) {
	case 0, 1:
		e.Pickup = w.drawPickup()
	case 2:
		e.Service = pick(w.rand, []string{"post", "express"})
	}
	if w.oneIn(4) {
		e.PromisedBy = w.now + pick(w.rand, []state.Time{2 * state.Hour, 2 * state.Day, 5 * state.Day})
	}
	return e
}

// beginOrder places an order, a third of them after a reservation.
func (w *Orders) beginOrder() {
	o := &shopOrder{guarded: w.oneIn(4)}
	o.unordered = !o.guarded && w.oneIn(5)
	e := w.drawOrder(o.guarded)
	w.orders, w.byNumber[e.Order] = append(w.orders, o), o
	place := func() {
		w.sendVersion(o, e)
		if o.guarded {
			w.await(func() bool { return o.decisions > 0 }, func() { w.fulfilGuarded(o, true) })
		} else if !w.isRacing { // a later step could hide a wrong takeover
			w.continueOrder(o, 1+w.rand.IntN(5))
		}
	}
	if !w.oneIn(3) {
		place()
		return
	}
	e.Reservation = fmt.Sprintf("cart-%d", len(w.carts))
	switch n := w.rand.IntN(10); {
	case n == 0:
		e.Reservation = "unknown"
		place()
	case n == 1 && len(w.carts) > 0: // that of another order
		e.Reservation = fmt.Sprintf("cart-%d", len(w.carts)-1)
		w.carts[e.Reservation].live = false
		w.counts["reservation named by two orders"]++
		place()
	default:
		w.reserveFor(e, o.guarded, place)
	}
}

// reserveFor reserves an order's goods, or more or fewer, and calls place when the customer checks out.
func (w *Orders) reserveFor(o *event.OrderPlaced, guarded bool, place func()) {
	c := &cart{live: true}
	w.carts[o.Reservation] = c
	e := &event.ReservationPlaced{Reservation: o.Reservation, Owner: "web", Expires: w.now + state.Hour, Channel: o.Channel,
		Destination: o.Destination, Pickup: o.Pickup, Lines: slices.Clone(o.Lines)}
	if w.oneIn(3) {
		e.Lines[0].Quantity = 1 + w.rand.Int64N(3)
	}
	fate, linger := w.rand.IntN(10), int64(60)
	if fate < 2 {
		e.Expires, linger, c.live = w.now+100*state.Millisecond, 3000, false
	}
	w.send(retail.TopicSales, e, report{kind: "reservation.placed"})
	w.versions = append(w.versions, &event.OrderPlaced{Order: reservationKey(e.Reservation), Lines: listGoods(e.Lines)})
	w.await(func() bool { return c.decision != nil || fate == 2 }, func() {
		switch c.live = c.live && c.decision != nil && fate > 4; {
		case fate == 3:
			w.send(retail.TopicSales, &event.ReservationCancelled{Reservation: e.Reservation, Owner: e.Owner}, report{kind: "reservation.cancelled"})
		case fate == 4:
			next := *e
			next.Destination, next.Lines = w.drawDestination(), o.Lines
			w.send(retail.TopicSales, &next, report{kind: "reservation.placed"})
			w.versions = append(w.versions, &event.OrderPlaced{Order: reservationKey(e.Reservation), Lines: listGoods(next.Lines)})
		case fate > 7 && !guarded && c.decision != nil && len(c.decision.Lines[0].Parts) > 0: // a till sells the goods during the checkout
			at := shelfKey{c.decision.Lines[0].SKU, c.decision.Lines[0].Parts[0].Location}
			w.isRacing = fate == 9
			w.sellAtTill(at.location, at.sku, max(1, w.shelves[at]))
			if w.isRacing { // the order takes over the reservation while the shortfall is still on its way
				place()
				w.isRacing = false
				return
			}
		}
		w.schedule(linger, place)
	})
}

func (w *Orders) sendVersion(o *shopOrder, e *event.OrderPlaced) {
	o.versions = append(o.versions, e)
	w.sendAbout(o, "order.placed", e)
}

// fulfilGuarded ends an order of guarded goods. Its decision stands, so the shop need not say what has left.
func (w *Orders) fulfilGuarded(o *shopOrder, mayVoid bool) {
	e, document := o.newest(), w.newDocument()
	if len(o.parts) == 0 || w.oneIn(4) {
		w.cancelOrder(o, nil)
		return
	}
	var out, back []movement
	for _, p := range o.parts {
		out, back = append(out, movement{shelfKey{p.sku, p.location}, -p.quantity}), append(back, movement{shelfKey{p.sku, p.location}, p.quantity})
	}
	if !w.hasGoods(out) {
		w.counts[guardedGoodsMissing]++
	}
	if o.parts, o.parcels = nil, []parcel{{moved: out}}; e.Pickup != nil {
		w.sendAbout(o, "order.collected", &event.OrderCollected{Order: e.Order, Document: document}, out...)
	} else {
		w.sendAbout(o, "order.shipped", &event.OrderShipped{Order: e.Order, Document: document}, out...)
	}
	w.counts["shipment without lines"]++
	switch n := w.rand.IntN(5); {
	case n == 0 && mayVoid:
		w.schedule(100, func() {
			w.sendAbout(o, "shipment.voided", &event.ShipmentVoided{Order: e.Order, Document: document}, back...)
			w.await(func() bool { return o.decisions > 1 }, func() { w.fulfilGuarded(o, false) })
		})
	case n == 1:
		w.schedule(100, func() { w.returnGoods(o) })
	}
}

// continueOrder takes an order of loose goods through some random steps. Most wait for its first decision.
func (w *Orders) continueOrder(o *shopOrder, steps int) {
	hasty := w.oneIn(6)
	w.await(func() bool { return o.decisions > 0 || hasty }, func() {
		w.takeStep(o)
		if steps > 1 {
			w.schedule(pick(w.rand, []int64{1, 100, 400}), func() { w.continueOrder(o, steps-1) })
		}
	})
}

func (w *Orders) takeStep(o *shopOrder) {
	e, location := o.newest(), pick(w.rand, shopPlaces)
	if len(o.parts) > 0 {
		location = pick(w.rand, o.parts).location
	}
	switch n := w.rand.IntN(20); {
	case n < 5 && len(o.parcels) > 0:
		w.returnGoods(o)
	case n < 10 && len(o.parcels) > 0 && !o.returned:
		w.voidShipment(o)
	case n < 6 && o.cancelled:
		next := *e
		next.Reopen = true
		w.sendVersion(o, &next)
	case n > 11 && n < 16 && e.Pickup != nil && len(o.parts) > 0 && !o.ready:
		o.ready = true
		w.sendAbout(o, "order.ready", &event.OrderProgress{Order: e.Order})
		if w.staysOpen {
			w.agenda = append(w.agenda, task{w.now + 65*state.Second, func() {}})
		}
	case n < 10:
		w.shipOrder(o, location)
	case n < 14:
		w.editOrder(o)
	case n < 16:
		w.cancelOrder(o, nil)
	case n < 17:
		l := pick(w.rand, e.Lines)
		w.cancelOrder(o, []event.Line{{Line: l.Line, SKU: l.SKU, Quantity: 1}})
	case n < 19:
		w.sendAbout(o, pick(w.rand, []string{"order.picking", "order.ready"}), &event.OrderProgress{Order: e.Order, Location: location})
	default:
		w.sendAbout(o, "order.rejected", &event.OrderRejected{Order: e.Order, Document: w.newDocument(), Location: location, Reason: "not_found"})
	}
}

func (w *Orders) cancelOrder(o *shopOrder, lines []event.Line) {
	o.cancelled = true
	w.sendAbout(o, "order.cancelled", &event.OrderCancelled{Order: o.newest().Order, Document: w.newDocument(), Lines: lines})
}

// editOrder changes an order's lines, address, store or service.
func (w *Orders) editOrder(o *shopOrder) {
	e := *o.newest()
	e.Lines, e.Reopen, e.Edit = slices.Clone(e.Lines), false, w.oneIn(2)
	switch n := w.rand.IntN(8); {
	case n < 2:
		e.Lines[0].Quantity = 1 + w.rand.Int64N(4)
	case n == 2:
		e.Lines = append(e.Lines, event.Line{Line: e.Lines[len(e.Lines)-1].Line + 1, SKU: pick(w.rand, looseGoods), Quantity: 1, UnitPrice: 5 * state.One})
	case n == 3 && len(listGoods(e.Lines[1:])) > 0 && !o.unordered: // if it came first, the order would never know of the line
		e.Lines = e.Lines[1:]
	case n < 6 && e.Pickup != nil:
		e.Pickup = w.drawPickup()
	case n == 4:
		e.Service = pick(w.rand, []string{"", "post", "express"})
	default:
		e.Destination = w.drawDestination()
	}
	w.sendVersion(o, &e)
}

// shipOrder ships what was allocated to a location, or else the order's first line, and often not quite as asked.
func (w *Orders) shipOrder(o *shopOrder, location string) {
	e, how := &event.OrderShipped{Order: o.newest().Order, Document: w.newDocument(), Location: location}, "shipment as decided"
	for _, p := range o.parts {
		if p.location == location {
			e.Lines = append(e.Lines, event.Line{Line: p.line, SKU: p.sku, Quantity: p.quantity})
		}
	}
	if first := o.versions[0].Lines[0]; len(e.Lines) == 0 || first.SKU == bundleSKU && len(o.versions) == 1 && w.oneIn(2) {
		if e.Lines, how = []event.Line{first}, "shipment as ordered"; first.SKU == bundleSKU && (len(o.versions) > 1 || o.unordered) {
			e.Lines = []event.Line{{Line: first.Line, SKU: bundleParts[0].SKU, Quantity: 1}} // an edit may have taken the bundle apart
		}
	}
	switch l := &e.Lines[0]; w.rand.IntN(9) {
	case 0:
		e.Location, how = pick(w.rand, slices.DeleteFunc(slices.Clone(shopPlaces), func(p string) bool { return p == location })), "shipment from elsewhere"
	case 1:
		l.Quantity, how = l.Quantity+1+w.rand.Int64N(2), "shipment of more than was asked"
	case 2:
		slices.Reverse(e.Lines)
		for i := range e.Lines {
			e.Lines[i].Line, how = int64(i+1), "shipment with its own line numbers"
		}
	case 3, 4:
		if other := pick(w.rand, looseGoods); other != l.SKU && l.SKU != bundleSKU {
			e.Substitutes = []event.Substitute{{SKU: other, Quantity: 1 + w.rand.Int64N(2), Replaces: l.SKU, ReplacesQuantity: l.Quantity}}
			e.Lines, how = e.Lines[1:], "shipment of a substitute"
		}
	}
	if w.sendParcel(o, e) {
		w.counts[how]++
		o.parts = slices.DeleteFunc(o.parts, func(p part) bool { return p.location == location })
	}
}

// sendParcel reports a shipment, or a collection, if its goods are on the shelves.
func (w *Orders) sendParcel(o *shopOrder, e *event.OrderShipped) (sent bool) {
	moved := listMovements(e.Lines, e.Location, -1)
	for _, s := range e.Substitutes {
		moved = append(moved, movement{shelfKey{s.SKU, e.Location}, -s.Quantity})
	}
	if !w.hasGoods(moved) {
		return false
	}
	o.substituted = o.substituted || len(e.Substitutes) > 0
	o.lateSubstitute = o.lateSubstitute || len(e.Substitutes) > 0 && (o.shipped || o.cancelled || len(o.versions) > 1)
	o.parcels, o.shipped = append(o.parcels, parcel{e, moved}), true
	if p := o.newest().Pickup; p != nil && p.Location == e.Location && len(o.versions) == 1 && !o.unordered {
		w.sendAbout(o, "order.collected", &event.OrderCollected{Order: e.Order, Document: e.Document, Lines: e.Lines, Substitutes: e.Substitutes}, moved...)
	} else {
		w.sendAbout(o, "order.shipped", e, moved...)
	}
	return true
}

// voidShipment unpacks a parcel, and may send it again.
func (w *Orders) voidShipment(o *shopOrder) {
	i := w.rand.IntN(len(o.parcels))
	e, back := *o.parcels[i].shipment, slices.Clone(o.parcels[i].moved)
	for k := range back {
		back[k].units *= -1
	}
	o.parcels = slices.Delete(o.parcels, i, i+1)
	w.sendAbout(o, "shipment.voided", &event.ShipmentVoided{Order: e.Order, Document: e.Document, Location: e.Location, Lines: e.Lines}, back...)
	if w.oneIn(2) {
		return
	}
	if o.isDoubtful() || len(e.Substitutes) > 0 || w.oneIn(2) { // after a refused void, the same number would be a repeat
		e.Document = w.newDocument()
	}
	w.schedule(100, func() {
		if w.sendParcel(o, &e) {
			w.counts["shipment after a void"]++
		}
	})
}

// returnGoods takes back some of what was in a parcel, at any place.
func (w *Orders) returnGoods(o *shopOrder) {
	i := w.rand.IntN(len(o.parcels))
	m := pick(w.rand, o.parcels[i].moved)
	e := &event.ReturnReceived{Order: o.newest().Order, Document: w.newDocument(), Location: pick(w.rand, shopPlaces),
		Lines: []event.Line{{Line: 1, SKU: m.sku, Quantity: 1 + w.rand.Int64N(-m.units)}}}
	if !o.isDoubtful() && w.oneIn(8) { // a mistake: no goods have come
		e.Lines[0].Quantity += 100
		w.send(retail.TopicSales, e, report{kind: "return.received", order: o, refusal: "return_exceeds"})
		return
	}
	o.parcels, o.returned = slices.Delete(o.parcels, i, i+1), true
	w.counts["return against an order"]++
	w.sendAbout(o, "return.received", e, listMovements(e.Lines, e.Location, 1)...)
}
