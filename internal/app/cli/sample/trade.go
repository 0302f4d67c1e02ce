package sample

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// newRand returns the random source for the n-th event of a kind, so that the event is the
// same each time it is generated.
func newRand(kind uint64, n int64) *rand.Rand { return rand.New(rand.NewPCG(kind, uint64(n))) }

// Kinds of random source.
const (
	orderChance = iota + 1
	stockChance
	saleChance
	rushChance
	returnChance
	shopperChance
	readChance
	specialChance
	memberChance
	chainChance
	chainSaleChance
)

// sendOpeningEvents sends reference data and opening counts.
func (s *Shop) sendOpeningEvents(ctx context.Context) error {
	var batch []plannedEvent
	for i := range locations {
		l := &locations[i]
		batch = append(batch, plannedEvent{topic: "reference", key: "location/" + l.Location, id: "open-" + l.Location, typ: "location", payload: l})
	}
	for i := range products {
		batch = append(batch, describeProduct(&products[i]))
	}
	batch = append(batch, describeNeighbours()...)
	batch = append(batch, storeSetupEvents()...)
	for i := range products {
		for j := range stocked {
			quantity := int64(20)
			if locations[j].Kind == "warehouse" {
				quantity = 120
			}
			if products[i].SKU == rushSKU {
				quantity = 2
			}
			batch = append(batch, newOpeningCount(products[i].SKU, locations[j].Location, quantity))
		}
	}
	return s.sendEvents(ctx, batch)
}

func describeProduct(p *event.Product) plannedEvent { return describeFact("product", p.SKU, p) }

func describeFact(typ, id string, fact state.Visitable) plannedEvent {
	return plannedEvent{topic: "reference", key: typ + "/" + id, id: "open-" + id, typ: typ, payload: fact}
}

func newOpeningCount(sku, location string, quantity int64) plannedEvent {
	id := "open-" + sku + "-" + location
	return plannedEvent{topic: "stock", key: sku, id: id, typ: "stock.counted",
		payload: &event.StockCounted{SKU: sku, Location: location, Quantity: quantity, Document: id}}
}

// planOrder returns the n-th order. Some are cancelled shortly after, and a few name an
// unknown channel, to show a dead letter.
func (s *Shop) planOrder(n int64) []plannedEvent {
	r := newRand(orderChance, n)
	number := fmt.Sprintf("A-%06d", n)
	e := newOrder(r, number)
	for line := range 1 + r.Int64N(3) {
		p := pickProduct(r)
		e.Lines = append(e.Lines, event.Line{Line: line + 1, SKU: p.SKU, Quantity: 1 + r.Int64N(2), UnitPrice: p.Price})
	}
	if n%200 == 99 {
		e.Channel = "webshop"
	}
	if n%25 == 7 {
		s.scheduleEvent(2*time.Second, plannedEvent{topic: "sales", key: number, id: "C-" + number, typ: "order.cancelled",
			payload: &event.OrderCancelled{Order: number, Document: "C-" + number, Currency: currency}})
	}
	return []plannedEvent{{topic: "sales", key: number, id: number, typ: "order.placed", payload: e}}
}

// newOrder makes an order without lines from a random channel to a random town.
func newOrder(r *rand.Rand, number string) *event.OrderPlaced {
	from := &locations[[]int{0, 1, 2, 4, 4, 4, 5, 5, 6}[r.IntN(9)]]
	to := towns[r.IntN(len(towns))]
	to.Lat += state.Decimal(r.Int64N(100_000))
	to.Lon += state.Decimal(r.Int64N(100_000))
	return &event.OrderPlaced{Order: number, Channel: from.Channel, Location: from.Location, Currency: currency, Destination: &to,
		Customer: []event.Identifier{{Type: "loyalty", Value: fmt.Sprintf("%05d", r.IntN(500)), Authenticated: true}}}
}

// pickProduct picks any product except rushSKU.
func pickProduct(r *rand.Rand) *event.Product {
	for {
		if p := &products[r.IntN(len(products))]; p.SKU != rushSKU {
			return p
		}
	}
}

// newDelivery returns the n-th delivery. Deliveries roughly balance orders.
func newDelivery(n int64) plannedEvent {
	r := newRand(stockChance, n)
	p := pickProduct(r)
	at := locations[r.IntN(stocked)].Location
	return newStockReceipt(fmt.Sprintf("D-%06d", n), p.SKU, at, 10+r.Int64N(8))
}

func newStockReceipt(document, sku, location string, quantity int64) plannedEvent {
	return plannedEvent{topic: "stock", key: sku, id: document, typ: "stock.received",
		payload: &event.StockReceived{SKU: sku, Location: location, Quantity: quantity, Document: document}}
}

// newSale is the n-th sale at a till.
func newSale(n int64) plannedEvent {
	r := newRand(saleChance, n)
	at := &locations[r.IntN(stores)]
	p := pickProduct(r)
	number := fmt.Sprintf("R-%06d", n)
	return plannedEvent{topic: "sales", key: number, id: number, typ: "sale.completed",
		payload: &event.SaleCompleted{Receipt: number, Channel: at.Channel, Location: at.Location, Currency: currency,
			Lines: []event.Line{{Line: 1, SKU: p.SKU, Quantity: 1, UnitPrice: p.Price}}}}
}

// rushDelivery brings the stock for the n-th rush.
func rushDelivery(n int64) []plannedEvent {
	return []plannedEvent{
		newStockReceipt(fmt.Sprintf("DR-%04d-1", n), rushSKU, "sanlitun", 8),
		newStockReceipt(fmt.Sprintf("DR-%04d-2", n), rushSKU, "tianjin-dc", 12),
	}
}

// rushOrder is the i-th order of the n-th rush.
func rushOrder(n, i int64) plannedEvent {
	r := newRand(rushChance, n*rushOrders+i)
	number := fmt.Sprintf("X-%04d-%02d", n, i)
	e := newOrder(r, number)
	e.Lines = []event.Line{{Line: 1, SKU: rushSKU, Quantity: 1 + r.Int64N(2), UnitPrice: fromCents(54900)}}
	return plannedEvent{topic: "sales", key: number, id: number, typ: "order.placed", payload: e}
}

// pickReturn has one order in 15 bring a unit back to a random store. For other orders it
// is nil.
func pickReturn(order, number string, lines []event.DecidedLine) *event.ReturnReceived {
	var hash int64
	for _, c := range []byte(number) {
		hash = hash*31 + int64(c)
	}
	r := newRand(returnChance, hash)
	if r.IntN(15) != 0 || len(lines[0].Parts) == 0 {
		return nil
	}
	at := &locations[r.IntN(stores)]
	l := &lines[0]
	return &event.ReturnReceived{Order: order, Document: "B-" + number, Channel: at.Channel, Location: at.Location, Currency: currency,
		Lines: []event.Line{{Line: l.Line, SKU: l.SKU, Quantity: 1}}, Reason: []string{"damaged", "wrong_size", "changed_mind"}[r.IntN(3)]}
}
