package badday

import (
	"cmp"
	"maps"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// pickupState follows a changing order that is shipped to its pickup store. The sources send what the decisions ask
// for, so this order waits for the cluster's records before each step. Only a move or a rejection may cross a parcel.
type pickupState struct {
	reserved     map[reservationKey]int64
	awaited      int           // records that confirm a parcel or its void
	awaitedPrice state.Decimal // of a bundle whose new price has moved units to another line; 0 for none
	parcels      []*parcel
}

// reservationKey is a line of a decision at a location.
type reservationKey struct {
	line          int64
	sku, location string
}

type parcel struct {
	*shipment
	transfer     string
	needsReceipt bool
}

func newPickupState() *pickupState { return &pickupState{reserved: map[reservationKey]int64{}} }

// isSettled reports whether the records account for all that the shop has sent.
func (b *pickupState) isSettled(ordered basket) bool {
	missing := map[string]int64{}
	for _, p := range ordered.listGoods() {
		missing[p.sku] += p.countOpen()
	}
	for at, units := range b.reserved {
		missing[at.sku] -= units
	}
	maps.DeleteFunc(missing, func(_ string, units int64) bool { return units == 0 })
	return len(missing) == 0 && b.awaited == 0 && b.awaitedPrice == 0
}

// release reports whether all the units were reserved.
func (b *pickupState) release(line int64, sku string, parts []event.Part) (wereReserved bool) {
	wereReserved = true
	for _, p := range parts {
		at := reservationKey{line, sku, p.Location}
		wereReserved = wereReserved && b.reserved[at] >= p.Quantity
		b.reserved[at] = max(0, b.reserved[at]-p.Quantity)
	}
	return wereReserved
}

func (b *pickupState) findParcel(document string) *parcel {
	if at := slices.IndexFunc(b.parcels, func(p *parcel) bool { return p.document == document }); at >= 0 {
		return b.parcels[at]
	}
	return nil
}

func (o *changingOrder) followPickup(rec *operators.Record) {
	b := o.store
	switch e := rec.Payload.Value.(type) {
	case *event.AllocationDecided:
		for _, l := range e.Lines {
			if l.Bundle != nil && l.Bundle.UnitPrice == b.awaitedPrice {
				b.awaitedPrice = 0
			}
			for _, p := range l.Parts {
				b.reserved[reservationKey{l.Line, l.SKU, p.Location}] += p.Quantity
			}
		}
	case *event.AllocationReleased:
		for _, l := range e.Lines {
			if !b.release(l.Line, l.SKU, l.Parts) {
				o.failf("%s releases more of line %d than it has reserved%s", o.number, l.Line, o.story)
			}
		}
	case *event.OrderChanged:
		p := b.findParcel(e.Document)
		if p == nil {
			return
		}
		b.awaited--
		p.transfer = cmp.Or(p.transfer, e.Transfer)
		for _, l := range e.Lines {
			b.release(l.Line, l.SKU, l.Parts) // a source may have lost the units before it sent them
			if e.Change == event.ChangeSentToStore {
				b.reserved[reservationKey{l.Line, l.SKU, pickupStore}] += l.Quantity - l.Cancelled
			}
		}
	}
}

// servePickup sends one source's goods to the store. Once all are there, the customer collects them.
func (o *changingOrder) servePickup() bool {
	var due []reservationKey
	for at, units := range o.store.reserved {
		if units > 0 && at.location != pickupStore {
			due = append(due, at)
		}
	}
	if len(due) == 0 {
		return o.collectPickup()
	}
	slices.SortFunc(due, func(a, b reservationKey) int {
		return cmp.Or(cmp.Compare(a.line, b.line), cmp.Compare(a.location, b.location), cmp.Compare(a.sku, b.sku))
	})
	sent := &shipment{document: o.newName("parcel"), location: due[o.rand.IntN(len(due))].location}
	for _, at := range due {
		if at.location == sent.location && (sent.lines == nil || !o.oneIn(5)) {
			sent.lines = append(sent.lines, event.Line{Line: at.line, SKU: at.sku, Quantity: o.store.reserved[at]})
		}
	}
	o.moveParcel(sent.lines, sent.location, pickupStore)
	o.shipments = append(o.shipments, sent)
	o.store.parcels = append(o.store.parcels, &parcel{shipment: sent, needsReceipt: true})
	o.store.awaited++
	o.features["ship to store"] = true
	o.sendShipment(sent)
	return true
}

func (s *shop) moveParcel(lines []event.Line, from, to string) {
	for _, l := range lines {
		s.shelves[shelf{l.SKU, from}] -= l.Quantity
		s.shelves[shelf{l.SKU, to}] += l.Quantity
	}
}

func (o *changingOrder) voidParcel(sent *shipment) {
	o.moveParcel(sent.lines, pickupStore, sent.location)
	o.store.findParcel(sent.document).needsReceipt = false
	o.store.awaited++
	o.features["parcel to the store voided"] = true
}

// collectPickup hands over all open goods. The store may report the parcels' arrival before or after, or only by
// calling the customer.
func (o *changingOrder) collectPickup() bool {
	sent := &shipment{document: o.newName("handover"), location: pickupStore}
	for _, it := range o.basket {
		if it.isGoods() {
			o.packItem(sent, it, true)
		}
	}
	if sent.goods == nil {
		return false
	}
	isCalled := o.oneIn(2)
	for _, p := range o.store.parcels {
		p.isFinal, p.needsReceipt = true, p.needsReceipt && (!isCalled || o.oneIn(2))
	}
	if o.oneIn(2) {
		o.receiveParcels()
	}
	if isCalled {
		o.sendAbout(&o.purchase, 0, "order.ready", &event.OrderProgress{Order: o.number, Location: pickupStore})
	}
	clear(o.store.reserved)
	o.bookShipment(sent)
	o.sendAbout(&o.purchase, 0, "order.collected",
		&event.OrderCollected{Order: o.number, Document: sent.document, Location: pickupStore, Lines: sent.lines})
	return true
}

// receiveParcels reports the parcels that the store has yet to report, by any of their numbers.
func (o *changingOrder) receiveParcels() {
	if o.store == nil {
		return
	}
	for _, p := range o.store.parcels {
		if !p.needsReceipt {
			continue
		}
		p.needsReceipt, p.isFinal = false, true
		for _, l := range p.lines {
			e := &event.StockReceived{SKU: l.SKU, Location: pickupStore, Quantity: l.Quantity,
				Document: o.newName("arrival"), Transfer: o.pick(p.transfer, p.document)}
			o.noteStory(&o.purchase, "stock.received", e)
			o.send(retail.TopicStock, "stock.received", e)
		}
	}
}
