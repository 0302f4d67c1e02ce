package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// worthStep is an event about the order J.
type worthStep struct {
	kind  string
	event state.Visitable
}

func pricedLine(number int64, sku string, quantity, price int64) event.Line {
	return event.Line{Line: number, SKU: sku, Quantity: quantity, UnitPrice: state.Decimal(price) * state.One}
}

func placeLines(lines ...event.Line) worthStep {
	return worthStep{"order.placed", &event.OrderPlaced{Order: "J", Channel: "own_online", Currency: "IDR", Lines: lines}}
}

func editLines(lines ...event.Line) worthStep {
	step := placeLines(lines...)
	step.event.(*event.OrderPlaced).Edit = true
	return step
}

func shipLines(document string, lines ...event.Line) worthStep {
	return worthStep{"order.shipped", &event.OrderShipped{Order: "J", Document: document, Location: "depot", Lines: lines}}
}

func shipInstead(sub event.Substitute) worthStep {
	return worthStep{"order.shipped", &event.OrderShipped{Order: "J", Document: "s", Location: "depot", Substitutes: []event.Substitute{sub}}}
}

func returnLines(lines ...event.Line) worthStep {
	return worthStep{"return.received", &event.ReturnReceived{Order: "J", Document: "r", Location: "depot", Lines: lines}}
}

// sendSteps returns the codes of the dead letters, each after the number of its step.
func (s tillRig) sendSteps(steps ...worthStep) (codes string) {
	s.t.Helper()
	for i, step := range steps {
		if code := s.sendEvent(step.kind, step.event); code != "" {
			codes += fmt.Sprint(i, ":", code)
		}
		if _, err := s.Step(state.Second); err != nil {
			s.t.Fatal(err)
		}
	}
	return codes
}

func openDepot(t *testing.T, level uint64) tillRig {
	s := newTill(t, level, 1)
	s.sendSteps(worthStep{"stock.counted", &event.StockCounted{SKU: "A", Location: "depot", Quantity: event.MaxQuantity}},
		worthStep{"product", &event.Product{SKU: "BOX", Parts: []event.BundlePart{{SKU: "A", Quantity: 1000}}}})
	return s
}

func (s tillRig) readTotal(outcome string) string {
	s.t.Helper()
	answer, err := s.Query("totals", "totals", "IDR", &statistics.TotalsQuestion{Outcome: outcome})
	if err != nil || answer == nil {
		s.t.Fatalf("totals = %v, %v", answer, err)
	}
	return answer.(*statistics.TotalsAnswer).Outcomes[0].Amount.String()
}

// Each event passes the door. It is absurd only together with what the order knows.
func TestOrderCannotGrowToAbsurdWorth(t *testing.T) {
	const phone, most = 15_000_000, 10_000_000_000
	onePhone, mistyped := placeLines(pricedLine(1, "A", 1, phone)), shipLines("s", pricedLine(1, "A", 899_999, 0))
	twoPrices := []event.Line{pricedLine(1, "A", 99_999, 1), pricedLine(2, "A", 1, 9_000_000_000)}
	for _, c := range []struct {
		name             string
		steps            []worthStep
		refused, ordered string
	}{
		{"mistyped shipment", []worthStep{onePhone, mistyped, shipLines("s", pricedLine(1, "A", 1, 0))}, "1:amount_absurd", "15000000.00"},
		{"shipment before its order", []worthStep{mistyped, onePhone}, "1:amount_absurd", "15000000.00"},
		{"excess in several shipments", []worthStep{onePhone, shipLines("1", pricedLine(1, "A", 600, 0)), shipLines("2", pricedLine(1, "A", 600, 0)),
			shipLines("3", pricedLine(1, "A", 600, 0))}, "3:amount_absurd", "18000000000.00"},
		{"edit at the price of what has shipped", []worthStep{onePhone, shipLines("s"), editLines(pricedLine(1, "A", 899_999, 1))}, "2:amount_absurd", "15000000.00"},
		{"edits that replace what has shipped", []worthStep{placeLines(pricedLine(1, "A", 1, most)), shipLines("1"), editLines(pricedLine(2, "B", 1, most)),
			shipLines("2", pricedLine(2, "B", 1, 0)), editLines(pricedLine(3, "C", 1, most))}, "4:amount_absurd", "20000000000.00"},
		{"largest order as a substitute", []worthStep{placeLines(pricedLine(1, "A", 1, most)),
			shipInstead(event.Substitute{SKU: "B", Quantity: 1, Replaces: "A"})}, "", "20000000000.00"},
		{"a gram as a substitute", []worthStep{placeLines(pricedLine(1, "A", 1, most)),
			shipInstead(event.Substitute{SKU: "B", Quantity: 1, Decimals: event.Weighed, Replaces: "A"})}, "1:amount_absurd", "10000000000.00"},
		{"return at two prices, each for its own units", []worthStep{placeLines(pricedLine(1, "A", 100_000, 1)), shipLines("s"), returnLines(twoPrices...)}, "", "100000.00"},
		{"shipment at two prices, which do not count", []worthStep{placeLines(pricedLine(1, "A", 100_000, 1)), shipLines("s", twoPrices...)}, "", "100000.00"},
		{"cancellation at two prices", []worthStep{placeLines(pricedLine(1, "BOX", 100, 1000)),
			{"order.cancelled", &event.OrderCancelled{Order: "J", Lines: twoPrices}}}, "1:amount_absurd", "100000.00"},
		{"mistyped return", []worthStep{onePhone, shipLines("s"), returnLines(pricedLine(1, "A", 899_999, 0))}, "2:return_exceeds", "15000000.00"},
		{"edit under an earlier recipe", []worthStep{placeLines(pricedLine(1, "BOX", 1, 1000)),
			{"product", &event.Product{SKU: "BOX", Parts: []event.BundlePart{{SKU: "A", Quantity: 10}}}},
			editLines(pricedLine(1, "BOX", 5000, 1000))}, "2:quantity_absurd", "1000.00"},
		{"free bundles", []worthStep{placeLines(pricedLine(1, "BOX", 1, 0)), shipLines("s", pricedLine(1, "BOX", 899_999, 0))}, "1:quantity_absurd", "0.00"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := openDepot(t, feature.Newest)
			if got := s.sendSteps(c.steps...); got != c.refused || s.readTotal("ordered") != c.ordered {
				t.Errorf("refused %q, ordered for %s; want %q and %s", got, s.readTotal("ordered"), c.refused, c.ordered)
			}
		})
	}
}

func TestAbsurdShipmentOfAnEarlierLevelCanBeVoided(t *testing.T) {
	s := openDepot(t, feature.WideSums-1)
	if got := s.sendSteps(placeLines(pricedLine(1, "A", 1, 15_000_000)), shipLines("s", pricedLine(1, "A", 899_999, 0))); got != "" {
		t.Fatalf("refused %q; want the shipment booked, as that level does", got)
	}
	if err := s.Raise(feature.WideSums); err != nil {
		t.Fatal(err)
	}
	got := s.sendSteps(returnLines(pricedLine(1, "A", 899_998, 0)), editLines(pricedLine(1, "A", 2, 15_000_000)),
		worthStep{"shipment.voided", &event.ShipmentVoided{Order: "J", Document: "s"}})
	if ordered, shipped := s.readTotal("ordered"), s.readTotal("shipped"); got != "0:amount_absurd" || ordered != "30000000.00" || shipped != "0.00" {
		t.Errorf("refused %q, ordered for %s, shipped for %s; want only the return refused, and two phones that have not left", got, ordered, shipped)
	}
}

// A bundle has shipped, and an edit then lowers its price. A return refunds what it names, whichever level took the edit.
func TestBundleIsRefundedAfterAnEditOfItsPrice(t *testing.T) {
	const paid = 15_000_000
	for _, level := range []uint64{feature.WideSums - 1, feature.WideSums} {
		for _, edited := range []int64{30_000_000, 12_000_000, 1_500_000, 20, 1} {
			s := openDepot(t, level)
			s.sendSteps(worthStep{"stock.counted", &event.StockCounted{SKU: "B", Location: "depot", Quantity: 200}},
				worthStep{"product", &event.Product{SKU: "BOX", Parts: []event.BundlePart{{SKU: "A", Quantity: 800}, {SKU: "B", Quantity: 200}}}})
			got := s.sendSteps(placeLines(pricedLine(1, "BOX", 1, paid)), shipLines("s"), editLines(pricedLine(1, "BOX", 1, edited)))
			if err := s.Raise(feature.WideSums); err != nil {
				t.Fatal(err)
			}
			got += s.sendSteps(returnLines(pricedLine(1, "BOX", 1, 12_000_000)))
			if got != "" {
				t.Fatalf("edited to %d at level %d: refused %q", edited, level, got)
			}
			if refunded := s.readTotal("returned"); refunded != "12000000.00" {
				t.Errorf("edited to %d at level %d: %s is refunded; want 12000000.00", edited, level, refunded)
			}
		}
	}
}
