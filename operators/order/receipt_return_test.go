package order_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order/trade"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

func TestReceiptStories(t *testing.T) {
	s := suite(t)
	s.Print = map[string][]string{"stock.level": {}, "policy.applied": {}, "customer.value": {"terms.behaviour", "stage"}, "stock.alert": {"kind", "sku", "gate.tags.epc"}}
	datadriven.Walk(t, "testdata/receipts", func(t *testing.T, path string) { operatortest.Run(t, path, s) })
}

// tillRig sells and takes back on 4 October 2024.
type tillRig struct {
	t *testing.T
	*operatortest.Rig
}

func newTill(t *testing.T, level uint64, groups int) tillRig {
	rig, err := operatortest.NewRigAt(level, groups, buildPlan(t), 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	return tillRig{t, rig}
}

// sendEvent returns the code of an event's dead letter, or "".
func (s tillRig) sendEvent(eventType string, e state.Visitable) (code string) {
	s.t.Helper()
	effects, err := s.Tell(eventType, e, operatortest.Envelope{})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			code += d.Code
		}
	}
	return code
}

func (s tillRig) sell(receipt string, lines ...event.Line) string {
	return s.sendEvent("sale.completed", &event.SaleCompleted{Receipt: receipt, Channel: "own_store", Location: "shop", Currency: "EUR", Lines: lines})
}

func (s tillRig) takeBack(document, receipt, sku string, units int64) string {
	return s.sendEvent("return.received", &event.ReturnReceived{Document: document, Location: "shop", Receipt: receipt, ReceiptLocation: "shop",
		ReceiptDay: "2024-10-04", Lines: []event.Line{{Line: 1, SKU: sku, Quantity: units}}})
}

func (s tillRig) wantReturned(units int64, amount state.Decimal) {
	s.t.Helper()
	answer, err := s.Query("totals", "totals", "EUR", &statistics.TotalsQuestion{Outcome: "returned"})
	if err != nil || answer == nil {
		s.t.Fatalf("totals = %v, %v", answer, err)
	}
	if got := answer.(*statistics.TotalsAnswer).Outcomes[0]; got.Units != units || got.Amount != amount.Widen() {
		s.t.Errorf("returned %d units for %s; want %d for %s", got.Units, got.Amount, units, amount)
	}
}

func TestReceiptOfAnEarlierLevel(t *testing.T) {
	s := newTill(t, 5, 1)
	for code, l := range map[string]event.Line{
		event.CodePrice:    {Line: 1, SKU: "A", Quantity: 1, UnitPrice: -1},
		event.CodeQuantity: {Line: 1, SKU: "A", Quantity: -1, UnitPrice: 1},
		event.CodeMissing:  {Line: 1, Quantity: 1, UnitPrice: -1},
	} {
		if got := s.sell("R", l); got != code {
			t.Errorf("below its level, line %+v gives %q; want %s", l, got, code)
		}
	}
	s.sell("R", event.Line{Line: 1, SKU: "A", Quantity: 2, UnitPrice: 7 * state.One})
	if err := s.Raise(6); err != nil {
		t.Fatal(err)
	}
	if first, second := s.takeBack("a", "R", "A", 1), s.takeBack("b", "R", "A", 2); first != "" || second != trade.CodeReturnExceeds {
		t.Errorf("returns give %q and %q; want only the second to exceed", first, second)
	}
	s.wantReturned(1, 7*state.One)
}

// Its rows hold the longest SKUs, also once something of each has come back.
func TestLongReceipt(t *testing.T) {
	s, long := newTill(t, 6, 1), strings.Repeat("x", event.MaxText-3)
	s.sendEvent("product", &event.Product{SKU: long, Parts: []event.BundlePart{{SKU: long + "a", Quantity: 1}, {SKU: long + "b", Quantity: 2}}})
	var lines []event.Line
	for i := range int64(100) {
		lines = append(lines, event.Line{Line: i + 1, SKU: long, Quantity: 1, UnitPrice: 10 * state.One})
	}
	lines = append(lines, event.Line{Line: 101, Quantity: 1, UnitPrice: -state.One / 3})
	if got := s.sell("R", lines...) + s.takeBack("a", "R", long, 99) + s.takeBack("b", "R", long, 2) + s.takeBack("c", "R", long, 1); got != trade.CodeReturnExceeds {
		t.Errorf("dead letters: %q; want one %s", got, trade.CodeReturnExceeds)
	}
	s.wantReturned(300, 1000*state.One-state.One/3)
}

// With two groups, a repeat may be sent before the receipt has answered.
func TestReturnRepeatedInFlight(t *testing.T) {
	s := newTill(t, 6, 2)
	const receipts = 8 // some are in the group of their return, and some are not
	for i := range receipts {
		receipt := fmt.Sprint("R", i)
		s.sell(receipt, event.Line{Line: 1, SKU: "A", Quantity: 2, UnitPrice: state.One})
		s.Slow(true)
		s.takeBack("a"+receipt, receipt, "A", 1)
		s.takeBack("a"+receipt, receipt, "A", 1)
		for more := true; more; {
			var err error
			if _, more, err = s.Deliver(func(int) int { return 0 }); err != nil {
				t.Fatal(err)
			}
		}
		s.Slow(false)
		if got := s.takeBack("b"+receipt, receipt, "A", 2) + s.takeBack("b"+receipt, receipt, "A", 1); got != trade.CodeReturnExceeds {
			t.Errorf("%s: dead letters: %q; want one %s", receipt, got, trade.CodeReturnExceeds)
		}
	}
	s.wantReturned(2*receipts, 2*receipts*state.One)
}
