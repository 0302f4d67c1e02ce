package sample

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// Every 20 seconds the shop takes three special orders: a pickup (P-0000), a bundle (G-0000), and an order
// that its customer changes (E-0000).
const (
	specialEvery = 200 // ticks
	specialLevel = max(feature.Pickups, feature.Bundles, feature.OrderChanges)
	readyAfter   = 4 * time.Second
)

// The first special orders.
const (
	FirstPickup  = "P-0000"
	FirstBundle  = "G-0000"
	FirstChanged = "E-0000"
)

var (
	giftSet = event.Product{SKU: "gift-set", Name: "Lamp and mugs gift set", Brand: "Sample", Price: fromCents(65900), Currency: currency, ReturnDays: 30,
		Parts: []event.BundlePart{{SKU: "lamp-0", Quantity: 1}, {SKU: "mug-0", Quantity: 2}}}
	giftWrap = event.Product{SKU: "gift-wrap", Name: "Gift wrapping", Price: fromCents(1500), Currency: currency, WithoutStock: true}
)

// beginSpecials describes the products of special orders, if the feature level in force has such orders.
func (s *Shop) beginSpecials(ctx context.Context) error {
	level, err := s.cluster.ReadLevel(ctx)
	if err != nil || level < specialLevel {
		return err
	}
	s.progress.Specials = true
	return s.sendEvents(ctx, []plannedEvent{describeProduct(&giftSet), describeProduct(&giftWrap)})
}

// specialOrdersAt returns the special orders of a tick.
func specialOrdersAt(tick int64) []plannedEvent {
	n := tick / specialEvery
	newSpecial := func(kind byte) (*event.OrderPlaced, *event.Location) {
		r := newRand(specialChance, n<<8|int64(kind))
		e, p := newOrder(r, fmt.Sprintf("%c-%04d", kind, n)), pickProduct(r)
		e.Lines = []event.Line{{Line: 1, SKU: p.SKU, Quantity: 1, UnitPrice: p.Price}}
		return e, &locations[r.IntN(stores)]
	}
	var e *event.OrderPlaced
	version := ""
	switch tick % specialEvery {
	case 22: // at the nearest store that has it
		e, _ = newSpecial('P')
		e.Pickup = &event.Pickup{}
	case 26:
		e, _ = newSpecial('G')
		e.Lines = []event.Line{{Line: 1, SKU: giftSet.SKU, Quantity: 1, UnitPrice: giftSet.Price}, {Line: 2, SKU: giftWrap.SKU, Quantity: 1, UnitPrice: giftWrap.Price}}
	case 30:
		e, _ = newSpecial('E')
	case 46: // its customer wants two, and would rather collect them
		var store *event.Location
		e, store = newSpecial('E')
		e.Lines[0].Quantity, e.Pickup, version = 2, &event.Pickup{Location: store.Location}, "-edit"
	default:
		return nil
	}
	return []plannedEvent{{topic: "sales", key: e.Order, id: e.Order + version, typ: "order.placed", payload: e}}
}

// HandlePickup has the store get an order ready, and its customer collect it.
func (s *Shop) HandlePickup(order string, attempt int64) {
	document := fmt.Sprintf("S-%s-%d", order, attempt)
	s.scheduleEvent(readyAfter, plannedEvent{topic: "sales", key: order, id: document + "-ready", typ: "order.ready", payload: &event.OrderProgress{Order: order}})
	s.scheduleEvent(shipAfter, plannedEvent{topic: "sales", key: order, id: document, typ: "order.collected",
		payload: &event.OrderCollected{Order: order, Document: document}})
}
