package order_test

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// bigShop is a rig with so many SKUs at so many places.
func bigShop(t testing.TB, skus, places int) *operatortest.Rig {
	t.Helper()
	rig, err := operatortest.NewRig(retailPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	for place := range places {
		tell(t, rig, "location", &event.Location{Location: fmt.Sprintf("p%d", place), Pools: []string{"store"},
			TakesReturns: true, Lat: 50*state.One + state.Decimal(place)*state.One/10, Lon: state.One})
	}
	for sku := range skus {
		for place := range places {
			tell(t, rig, "stock.counted", &event.StockCounted{SKU: fmt.Sprintf("S%04d", sku),
				Location: fmt.Sprintf("p%d", place), Pool: "store", Quantity: 1_000_000})
		}
	}
	return rig
}

func tell(t testing.TB, rig *operatortest.Rig, eventType string, e state.Visitable) *operatortest.Effects {
	t.Helper()
	effects, err := rig.Tell(eventType, e, operatortest.Envelope{})
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			t.Fatalf("%s: dead letter %s at %s", eventType, d.Code, d.Stage)
		}
	}
	return effects
}

func bigOrder(number string, lines int) *event.OrderPlaced {
	o := newOrder(number)
	o.Destination = &event.Destination{Lat: 50 * state.One, Lon: state.One}
	for i := range lines {
		o.Lines = append(o.Lines, event.Line{Line: int64(i + 1), SKU: fmt.Sprintf("S%04d", i), Quantity: 2, UnitPrice: state.One})
	}
	return o
}

// The largest real order has 1,114 lines; the largest allowed one 8,000.
func TestLargeOrders(t *testing.T) {
	for _, lines := range []int{1_114, 8_000} {
		t.Run(fmt.Sprint(lines), func(t *testing.T) {
			if lines > 2_000 {
				tier.Require(t, tier.Full)
			}
			rig := bigShop(t, lines, 2)
			effects := tell(t, rig, "order.placed", bigOrder("O1", lines))
			var decided []*event.AllocationDecided
			for _, r := range effects.Records {
				if e, ok := r.Payload.Value.(*event.AllocationDecided); ok {
					decided = append(decided, e)
				}
			}
			if len(decided) != 1 || len(decided[0].Lines) != lines {
				t.Fatalf("%d decisions; want one of %d lines", len(decided), lines)
			}
			for _, l := range decided[0].Lines {
				if l.Outcome != event.Allocated || len(l.Parts) != 1 || l.Parts[0].Location != "p0" {
					t.Fatalf("line %d: %+v; want all from p0", l.Line, l)
				}
			}
			if got, want := decided[0].Because, "nearest with stock, no split"; got != want {
				t.Errorf("because %q; want %q", got, want)
			}
			tell(t, rig, "order.cancelled", &event.OrderCancelled{Order: "O1", Document: "K1", Lines: []event.Line{{Line: 7, SKU: "S0006", Quantity: 1}}})
			tell(t, rig, "order.rejected", &event.OrderRejected{Order: "O1", Document: "R1", Location: "p0"})
			tell(t, rig, "order.shipped", &event.OrderShipped{Order: "O1", Document: "S1"})
			answer, err := rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{})
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range answer.(*orderrow.State).Lines {
				want := int64(2)
				if l.Line == 7 {
					want = 1
				}
				if l.Shipped != want {
					t.Fatalf("line %d: %d shipped; want %d", l.Line, l.Shipped, want)
				}
			}
			wantExplanation(t, rig, lines)
		})
	}
}

// What happens to a line is told to its SKU and to who has ordered. Of a large order that is
// more than one call may say.
func TestLargeOrderOfSomebody(t *testing.T) {
	const lines = 4_200
	rig := bigShop(t, lines, 1)
	o := bigOrder("O1", lines)
	o.Customer = []event.Identifier{{Type: "loyalty", Value: "00112233445566778899aabbccddeeff"}}
	tell(t, rig, "order.placed", o)
	tell(t, rig, "order.shipped", &event.OrderShipped{Order: "O1", Document: "S1"})
	tell(t, rig, "return.received", &event.ReturnReceived{Order: "O1", Document: "R1", Location: "p0", Lines: o.Lines})
	answer, err := rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{})
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range answer.(*orderrow.State).Lines {
		if l.Shipped != 2 || l.Returned != 2 {
			t.Fatalf("line %+v; want it shipped and returned", l)
		}
	}
	err = rig.Rows(ordering.StageAllocation, "O1", func(table *state.Table, row string, _ state.Visitable) {
		if table.Name == "parked" {
			t.Errorf("row %s: somebody is still to be told", row)
		}
	})
	if err != nil {
		t.Error(err)
	}
}

// A large order of somebody is decided again, and a part of each line is not to be had any
// more: that is one decision, too.
func TestLargeOrderLosesUnits(t *testing.T) {
	const lines = 4_200
	rig := bigShop(t, lines, 1)
	o := bigOrder("O1", lines)
	o.Customer = []event.Identifier{{Type: "loyalty", Value: "00112233445566778899aabbccddeeff"}}
	tell(t, rig, "order.placed", o)
	for i := range o.Lines {
		tell(t, rig, "stock.counted", &event.StockCounted{SKU: o.Lines[i].SKU, Location: "p1", Pool: "store", Quantity: 1})
	}
	tell(t, rig, "order.rejected", &event.OrderRejected{Order: "O1", Document: "R1", Location: "p0"})
	answer, err := rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{})
	if err != nil {
		t.Fatal(err)
	}
	if a := answer.(*orderrow.State); a.State != orderrow.Decided || a.Reserved != lines {
		t.Errorf("the order is %s with %d units reserved; want it decided, with one of each line", a.State, a.Reserved)
	}
}

// wantExplanation checks that every line is explained, and that explanations
// keep to the size of a row with room to spare.
func wantExplanation(t *testing.T, rig *operatortest.Rig, lines int) {
	t.Helper()
	const most = 20 << 10
	rows := 0
	err := rig.Rows(ordering.StageAllocation, "O1", func(table *state.Table, row string, value state.Visitable) {
		if table.Name != "explanations" && table.Name != "decisions" {
			return
		}
		rows++
		if n := sizeOf(value); n > most {
			t.Errorf("row %s of %s has %d bytes; want at most %d", row, table.Name, n, most)
		}
	})
	if err != nil || rows < 3 {
		t.Errorf("%d rows of explanations, error %v", rows, err)
	}
	answer, err := rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{Explained: true})
	if err != nil {
		t.Fatal(err)
	}
	first := answer.(*orderrow.State).Decisions[0].ID
	answer, err = rig.Query(ordering.StageAllocation, "decision", "O1", &order.DecisionQuestion{ID: first})
	if err != nil {
		t.Fatal(err)
	}
	explained := answer.(*order.DecisionState).Lines
	if len(explained) != lines {
		t.Fatalf("%d lines explained; want %d", len(explained), lines)
	}
	for i, l := range explained {
		if l.Line != int64(i+1) || len(l.Candidates) != 2 || l.Candidates[0].Taken != 2 || l.Candidates[1].Why == "" {
			t.Fatalf("explanation %+v; want line %d, taken from the first of two places", l, i+1)
		}
	}
}

// An order of few lines whose SKUs are at very many places has no room in one row
// while it is being decided; what becomes of it is the same.
func TestSmallOrderOfManyPlaces(t *testing.T) {
	const lines, places = 8, 120
	rig := bigShop(t, lines, places)
	for _, r := range tell(t, rig, "order.placed", bigOrder("O1", lines)).Records {
		if e, ok := r.Payload.Value.(*event.AllocationDecided); ok && (len(e.Lines) != lines || e.Lines[0].Parts[0].Location != "p0") {
			t.Errorf("decision %+v; want all lines from p0", e)
		}
	}
	tell(t, rig, "order.rejected", &event.OrderRejected{Order: "O1", Document: "R1", Location: "p0"}) // later attempts ask by message
	rows := 0
	err := rig.Rows(ordering.StageAllocation, "O1", func(table *state.Table, row string, value state.Visitable) {
		switch head, isHead := value.(*orderrow.Head); {
		case isHead && head.Small != nil:
			t.Error("the order still is a small one; want more places in this test")
		case table.Name == "lines":
			rows++
		case table.Name == "demands" || table.Name == "resources" || table.Name == "plans":
			t.Errorf("row %s of %s is left", row, table.Name)
		}
	})
	if err != nil || rows != lines {
		t.Errorf("%d rows of lines, error %v; want %d", rows, err, lines)
	}
	tell(t, rig, "order.shipped", &event.OrderShipped{Order: "O1", Document: "S1"})
	answer, err := rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{})
	if err != nil {
		t.Fatal(err)
	}
	for i, l := range answer.(*orderrow.State).Lines {
		if l.Line != int64(i+1) || l.Shipped != 2 {
			t.Errorf("line %+v; want line %d shipped whole", l, i+1)
		}
	}
}

// BenchmarkOrder measures an order from event to decision on the core, over the
// reference store: its time per line must not grow with the order.
func BenchmarkOrder(b *testing.B) {
	for _, lines := range []int{1, 20, 200, 1_114} {
		b.Run(fmt.Sprintf("lines=%d", lines), func(b *testing.B) {
			rig := bigShop(b, lines, 8)
			b.ReportAllocs()
			b.ResetTimer()
			for i := range b.N {
				tell(b, rig, "order.placed", bigOrder(fmt.Sprintf("O%d", i), lines))
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*lines), "µs/line")
		})
	}
}

// The work of a handover grows with the lines of an SKU, and not with their square.
func TestHandoverOfManyLinesOfOneSKU(t *testing.T) {
	const lines = 2_100
	rig, o := bigShop(t, 1, 1), bigOrder("O1", lines)
	for i := range o.Lines {
		o.Lines[i].SKU = "S0000"
	}
	tell(t, rig, "reservation.placed", &event.ReservationPlaced{Reservation: "cart", Owner: "web", Channel: o.Channel, Lines: o.Lines, Expires: rig.Now() + state.Hour})
	o.Reservation, rig.Peak.Rows = "cart", 0
	taken := 0
	for _, r := range tell(t, rig, "order.placed", o).Records {
		if e, isChange := r.Payload.Value.(*event.OrderChanged); isChange {
			taken += len(e.Lines)
		}
	}
	if taken != lines || rig.Peak.Rows > 200*lines {
		t.Errorf("%d lines are taken over with %d rows; want %d, with at most 200 for each", taken, rig.Peak.Rows, lines)
	}
}
