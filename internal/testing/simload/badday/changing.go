package badday

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// A changing order takes a random walk through edits, cancellations, shipments, voids, moves and returns. Then it is
// either completed or undone. Its goods never sell out, so its money does not depend on what the cluster decides.

var (
	clothes    = []string{"belt", "hat", "shirt", "sock"}
	listPrices = map[string]state.Decimal{
		"belt": 35 * state.One, "hat": 22 * state.One, "shirt": 41 * state.One, "sock": 7 * state.One,
	}
	// Only the outfit has a single unit that can take a rounding remainder.
	bundles = []string{"outfit", "sock-pack", "twins"}
	recipes = map[string][]event.BundlePart{
		"outfit":    {{SKU: "sock", Quantity: 2}, {SKU: "shirt", Quantity: 1}},
		"sock-pack": {{SKU: "sock", Quantity: 3}},
		"twins":     {{SKU: "hat", Quantity: 2}, {SKU: "belt", Quantity: 2}},
	}
	// sources have all clothes. The pickup store has only shirts.
	sources = []string{warehouse, storeIgnores, storePicks, storeRejects, storeLate}
)

const (
	pickupStore    = storeServes
	changingOrigin = "shop of " // and the order's number
)

type changingOrder struct {
	*shop
	purchase
	basket basket
	placed event.OrderPlaced // without lines

	steps, plannedSteps int
	isUndone            bool // at its end
	isClosed            bool
	isEdited            bool
	isStoryPrinted      bool
	usedPrice           map[event.Line]bool // by SKU and price; a price then identifies a line
	features            map[string]bool     // that it has used

	shipments   []*shipment
	lastChosen  map[string]string // by SKU: the location of the latest decision
	movesTo     []string          // the locations that a person has asked for
	hasRejected bool
	undecided   int64        // units of a delivery that still need a decision
	store       *pickupState // nil for a delivery
}

func (s *shop) describeClothes() {
	for _, sku := range clothes {
		s.send(retail.TopicReference, "product",
			&event.Product{SKU: sku, Brand: sku, Price: listPrices[sku], Currency: currency})
	}
	for _, sku := range bundles {
		s.send(retail.TopicReference, "product", &event.Product{SKU: sku, Parts: recipes[sku]})
	}
}

func (s *shop) stockClothes() {
	receive := func(sku, location string) {
		s.receiveGoods(&event.StockReceived{SKU: sku, Location: location, Quantity: 100 * plenty, Document: "opening"})
	}
	for _, sku := range clothes {
		for _, location := range sources {
			receive(sku, location)
		}
	}
	receive("shirt", pickupStore)
}

// placeChangingOrder gives each order its own buyer and origin, so that a wrong account names its order.
func (s *shop) placeChangingOrder() {
	o := &changingOrder{shop: s, plannedSteps: 4 + s.rand.IntN(14), isUndone: !s.oneIn(4),
		usedPrice: map[event.Line]bool{}, features: map[string]bool{}, lastChosen: map[string]string{}}
	o.number = s.newName("changing")
	o.sale, o.buyer, o.origin = "order:"+o.number, "buyer of "+o.number, changingOrigin+o.number
	s.changing[o.number] = o

	near := s.locations[s.pick(sources...)]
	o.placed = event.OrderPlaced{Order: o.number, Channel: "own_online", Location: o.origin, Currency: currency,
		Customer: identify(o.buyer), Destination: &event.Destination{Lat: near.Lat, Lon: near.Lon}}
	if s.oneIn(3) {
		o.placed.Pickup, o.store = &event.Pickup{Location: pickupStore, ShipToStore: true}, newPickupState()
		o.appendGoods(s.pick(bundles...))
		o.appendGoods(o.basket[0].SKU)
		o.addDiscount()
	} else {
		o.addGoods()
	}
	for range s.rand.IntN(5) {
		o.addItem()
	}
	o.renumberItems()
	o.numberParts()
	o.sendVersion()
	s.runIn(0, 2, func() { o.takeStep() })
	if o.isUndone {
		s.sellShirt(o.buyer)
	}
}

// sellShirt gives a buyer a purchase to keep. A customer's spending stops at 0, which would hide too large a refund.
func (s *shop) sellShirt(buyer string) {
	p := &purchase{number: s.newName("receipt"), buyer: buyer, origin: pickupStore, placed: s.now}
	p.addLine("shirt", 1, listPrices["shirt"])
	spreadDiscounts(p.lines)
	s.sendReceipt(p, []event.Line{p.lines[0].Line})
}

// numberParts notes the line numbers of the first decision.
func (o *changingOrder) numberParts() {
	last := o.basket.findLastNumber()
	for _, it := range o.basket {
		it.parts[0].decidedAs = it.Line.Line
		for _, p := range it.parts[1:] {
			last++
			p.decidedAs = last
		}
	}
}

// maxSteps ends the walk of a pickup early enough for the day.
const maxSteps = 50

// takeStep changes the order, and plans the next step. Deliveries do not wait for the cluster.
func (o *changingOrder) takeStep() {
	isWaiting := o.store != nil && !o.store.isSettled(o.basket)
	if isWaiting || o.changeSome() || o.isUndone && o.undoSome() || o.finishSome() {
		o.runIn(0, 1, func() { o.takeStep() })
		return
	}
	o.receiveParcels()
	o.ledger.closeChangingOrder(o)
	o.isClosed = true
}

// changeSome takes a random step, and reports false at the end of the walk. A pickup goes on until it has used all
// features.
func (o *changingOrder) changeSome() bool {
	if o.steps >= o.plannedSteps && (o.store == nil || o.hasAllFeatures() || o.steps >= maxSteps) {
		o.steps = maxSteps
		return false
	}
	o.steps++
	steps := []func() bool{o.editOrder, o.editOrder, o.cancelSome, o.moveOrder, o.moveOrder, o.serveSome,
		o.serveSome, o.serveSome, o.voidShipment, o.returnSome, o.returnSome, o.returnEarly}
	for {
		if steps[o.rand.IntN(len(steps))]() { // an edit can always add a line
			return true
		}
	}
}

// finishSome serves or cancels open units, and reports whether there were any.
func (o *changingOrder) finishSome() bool {
	return !o.oneIn(4) && o.serveSome() || o.cancelRest()
}

// undoSome takes a step towards an order without sales, and reports false at the end.
func (o *changingOrder) undoSome() bool {
	return o.oneIn(3) && o.voidShipment() || o.oneIn(3) && o.returnSome() || o.oneIn(2) && o.cancelRest() ||
		o.returnAll() || o.cancelRest()
}

// cancelSome cancels units of one item, unless they are the order's last goods.
func (o *changingOrder) cancelSome() bool {
	it := o.basket[o.rand.IntN(len(o.basket))]
	open := it.countWhole((*part).countOpen)
	if !it.isGoods() || open == 0 {
		return false
	}
	units := 1 + o.rand.Int64N(open)
	if !o.keepsGoods(it, units) {
		return false
	}
	for _, p := range it.parts {
		o.ledger.bookCancellation(p, units*p.each)
	}
	o.ledger.correctShares(o)
	o.features["cancellation"] = true
	o.sendAbout(&o.purchase, 0, "order.cancelled", &event.OrderCancelled{Order: o.number,
		Document: o.newName("cancellation"), Lines: []event.Line{it.nameUnits(units)}})
	return true
}

// keepsGoods reports whether the order still sells goods if it loses some units of an item.
func (o *changingOrder) keepsGoods(it *item, units int64) bool {
	lost := countUnits(it.parts, func(p *part) int64 { return units * p.each })
	return !it.isGoods() || countUnits(o.basket.listGoods(), (*part).countSold) > lost
}

// cancelRest cancels all open goods and fees, and reports whether there were any.
func (o *changingOrder) cancelRest() bool {
	parts := o.basket.listSold()
	if countUnits(parts, (*part).countOpen) == 0 {
		return false
	}
	for _, p := range parts {
		o.ledger.bookCancellation(p, p.countOpen())
	}
	o.ledger.correctShares(o)
	o.sendAbout(&o.purchase, 0, "order.cancelled",
		&event.OrderCancelled{Order: o.number, Document: o.newName("cancellation")})
	return true
}

// moveOrder has a person move open goods, or has one location reject them. A pickup's goods never leave its store.
func (o *changingOrder) moveOrder() bool {
	goods := o.basket.listGoods()
	p := goods[o.rand.IntN(len(goods))]
	from := o.lastChosen[p.sku]
	if p.countOpen() == 0 || from == pickupStore && o.store != nil {
		return false
	}
	if o.oneIn(3) && !o.hasRejected && from != "" {
		o.hasRejected = true
		o.sendAbout(&o.purchase, 0, "order.rejected", &event.OrderRejected{Order: o.number,
			Document: o.newName("rejection"), Location: from, Reason: "too_busy"})
		return true
	}
	if o.store == nil && o.oneIn(2) {
		from = ""
	}
	to := o.pick(sources...)
	o.movesTo = append(o.movesTo, to)
	o.sendAbout(&o.purchase, 0, "order.intervened", &event.OrderIntervened{Order: o.number, From: from,
		Action: event.InterventionMove, To: to, Author: "dispatcher", Reason: "asked"})
	return true
}

func (o *changingOrder) followRecord(rec *operators.Record) {
	o.noteStory(&o.purchase, rec.Type, rec.Payload.Value)
	switch e := rec.Payload.Value.(type) {
	case *event.AllocationDecided:
		for _, l := range e.Lines {
			if l.Outcome != "allocated" || l.Reason != "" {
				o.failf("line %d of %s is not allocated, although it is in stock%s", l.Line, o.number, o.story)
			}
			for _, p := range l.Parts {
				o.lastChosen[l.SKU], o.undecided = p.Location, o.undecided-p.Quantity
			}
		}
	case *event.AllocationReleased:
		if e.Reason != "cancelled" && e.Reason != "shipped_elsewhere" {
			o.features[e.Reason] = true
			for _, l := range e.Lines {
				for _, p := range l.Parts {
					o.undecided += p.Quantity
				}
			}
		}
	case *event.OrderChanged:
		if e.Change == event.ChangeMoved && !slices.Contains(o.movesTo, e.Location) {
			o.failf("%s is moved to %s, which nobody has asked for%s", o.number, e.Location, o.story)
		}
	}
	if o.store != nil {
		o.followPickup(rec)
	}
}

func (o *changingOrder) hasAllFeatures() bool {
	all := []string{"edit", "bundle", "repeated SKU", "discount", "void", "moved", "ship to store", "return"}
	return !slices.ContainsFunc(all, func(feature string) bool { return !o.features[feature] })
}

// checkEnd runs at the end of the day. The ledger checks the order's money and stock.
func (o *changingOrder) checkEnd() {
	if !o.isClosed {
		o.failf("%s still waits for the cluster's records%s", o.number, o.story)
	} else if o.store == nil && o.undecided != 0 {
		o.failf("the decisions of %s are %d units short of what it has needed%s", o.number, o.undecided, o.story)
	}
	o.counts["changing orders"]++
	for feature := range o.features {
		o.counts["changing: "+feature]++
	}
	if o.isUndone {
		o.counts["changing: undone"]++
	}
	if o.hasAllFeatures() {
		o.counts["changing: all features"]++
	}
}
