package simload

import (
	"fmt"
	"math/rand/v2"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/ordering"
)

// Delivered implements sim.Workload: the shop ships, cancels, rejects or ignores an allocation.
func (l *Load) Delivered(rec *operators.Record, r *rand.Rand, now state.Time, emit func(sim.Input)) {
	d, ok := rec.Payload.Value.(*event.AllocationDecided)
	if !ok || l.clock != 0 || rec.Type != "allocation.decided" {
		return
	}
	parts := allocatedParts(d)
	if len(parts) == 0 {
		return
	}
	at, doc := now-state.Time(r.Int64N(int64(state.Second))), fmt.Sprintf("%s-%d-%d", d.Order, d.Attempt, l.n)
	one := parts[r.IntN(len(parts))]
	switch r.IntN(10) {
	case 0, 1, 2: // ship everything
		l.sendEvent(emit, retail.TopicSales, "order.shipped", at, &event.OrderShipped{Order: d.Order, Document: doc}, randomDelay(r))
	case 3, 4: // ship a part and get one unit back
		line := event.Line{Line: one.line, SKU: one.sku, Quantity: one.quantity}
		l.sendEvent(emit, retail.TopicSales, "order.shipped", at, &event.OrderShipped{Order: d.Order, Document: doc, Location: one.location,
			Lines: []event.Line{line}}, randomDelay(r))
		line.Quantity = 1
		if l.n%8 == 0 { // a mistake: more than was ordered, so it waits for no shipment
			line.Quantity = 1000
		}
		l.sendEvent(emit, retail.TopicSales, "return.received", at, &event.ReturnReceived{Order: d.Order, Document: doc + "-back",
			Channel: "own_online", Location: locationName(r.IntN(places)), Currency: "EUR", Lines: []event.Line{line}},
			100*state.Millisecond+randomDelay(r))
	case 5: // cancel the order
		l.sendEvent(emit, retail.TopicSales, "order.cancelled", at, &event.OrderCancelled{Order: d.Order, Document: doc, Currency: "EUR"}, randomDelay(r))
	case 6: // cancel one unit
		l.sendEvent(emit, retail.TopicSales, "order.cancelled", at, &event.OrderCancelled{Order: d.Order, Document: doc, Currency: "EUR",
			Lines: []event.Line{{Line: one.line, SKU: one.sku, Quantity: 1}}}, randomDelay(r))
	case 7, 8: // the location cannot find the goods
		if d.Attempt < 4 {
			l.sendEvent(emit, retail.TopicSales, "order.rejected", at, &event.OrderRejected{Order: d.Order, Document: doc,
				Location: one.location, Reason: "not found"}, randomDelay(r))
		}
	}
}

// part is one allocated quantity of a decision.
type part struct {
	line, quantity int64
	sku, location  string
}

func allocatedParts(d *event.AllocationDecided) (parts []part) {
	for _, line := range d.Lines {
		for _, p := range line.Parts {
			parts = append(parts, part{line.Line, p.Quantity, line.SKU, p.Location})
		}
	}
	return parts
}

// QueryFor implements sim.Querier for orders placed through the API.
func (l *Load) QueryFor(command *operators.Event) (stage, query, key string, ok bool) {
	o, ok := command.Payload.Value.(*event.OrderPlaced)
	if !ok {
		return "", "", "", false
	}
	return ordering.StageAllocation, "order", o.Order, true
}
