package order_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/ordering"
)

// grownOrder is an order of one line, which has had very many events.
type grownOrder struct {
	t   *testing.T
	rig *operatortest.Rig
}

func (g grownOrder) tell(eventType string, e state.Visitable) {
	g.t.Helper()
	if _, err := g.rig.Step(state.Second); err != nil {
		g.t.Fatal(err)
	}
	tell(g.t, g.rig, eventType, e)
}

func listUnits(units int) []event.Line {
	return []event.Line{{Line: 1, SKU: "S0000", Quantity: int64(units), UnitPrice: state.One}}
}

func (g grownOrder) place(units int) {
	o := bigOrder("O1", 0)
	o.Lines, o.Edit = listUnits(units), g.read() != nil
	g.tell("order.placed", o)
}

func (g grownOrder) ship(document, location string, units int) {
	g.tell("order.shipped", &event.OrderShipped{Order: "O1", Document: document, Location: location, Lines: listUnits(units)})
}

func (g grownOrder) cancel(document string) {
	g.tell("order.cancelled", &event.OrderCancelled{Order: "O1", Document: document, Lines: listUnits(1)})
}

func (g grownOrder) void(document, location string, units int) {
	g.tell("shipment.voided", &event.ShipmentVoided{Order: "O1", Document: document, Location: location, Lines: listUnits(units)})
}

func (g grownOrder) read() *orderrow.State {
	answer, err := g.rig.Query(ordering.StageAllocation, "order", "O1", &order.Question{})
	if err != nil {
		g.t.Fatal(err)
	}
	a, _ := answer.(*orderrow.State)
	return a
}

// The work of an event does not grow with what its order has been through.
func TestWorkDoesNotGrowWithPastEvents(t *testing.T) {
	const plenty = 500_000
	for _, tt := range []struct {
		name    string
		grow    func(g grownOrder, i int)
		measure func(g grownOrder)
		shipped func(n int) int
	}{{
		"shipments",
		func(g grownOrder, i int) { g.ship(fmt.Sprint("1", i), "p0", 1) },
		func(g grownOrder) { g.ship("1", "p0", 1); g.void("1", "p0", 1) },
		func(n int) int { return n },
	}, {
		"parcels of one number",
		func(g grownOrder, i int) { g.ship("same", "p0", i+2) },
		func(g grownOrder) { g.ship("same", "p0", 1) },
		func(n int) int { return (n + 1) * (n + 2) / 2 },
	}, {
		"history",
		func(g grownOrder, i int) { g.ship(fmt.Sprint("S", i), "p1", 1) },
		func(g grownOrder) {
			g.void("S0", "p1", 1)
			g.void("S69", "p1", 1)
			g.ship("S69", "p1", 3)
			g.void("S69", "p1", 3)
		},
		func(n int) int { return n - 2 },
	}, {
		"cancellations",
		func(g grownOrder, i int) { g.cancel(fmt.Sprint("K", i)) },
		func(g grownOrder) { g.place(plenty + 1) },
		func(int) int { return 0 },
	}, {
		"edits and attempts",
		func(g grownOrder, i int) { g.place(plenty - 1); g.place(plenty) },
		func(g grownOrder) { g.cancel("K"); g.ship("S", "p0", 1); g.void("S", "p0", 1) },
		func(int) int { return 0 },
	}, {
		"attempts since a shipment",
		func(g grownOrder, i int) {
			if i == 0 {
				g.ship("S", "p0", 1)
			}
			g.place(plenty - 1)
			g.place(plenty)
		},
		func(g grownOrder) { g.void("S", "p0", 1) },
		func(int) int { return 0 },
	}} {
		t.Run(tt.name, func(t *testing.T) {
			var rows [2]int
			for k, n := range []int{70, 700} {
				g := grownOrder{t, bigShop(t, 1, 2)}
				scores := policy.Default(policy.NameScores).Scores
				scores.Enabled = true
				g.tell("policy.published", &event.PolicyPublished{Name: policy.NameScores, Scores: scores})
				g.tell("delivery_service", &event.DeliveryService{Service: "post", Cutoff: "18:00", Days: 2})
				g.place(plenty)
				for i := range n {
					tt.grow(g, i)
				}
				g.rig.Peak = core.Peak{}
				tt.measure(g)
				rows[k] = g.rig.Peak.Rows
				if got, want := g.read().Lines[0].Shipped, tt.shipped(n); got != int64(want) {
					t.Errorf("%d units are shipped; want %d", got, want)
				}
			}
			t.Log(rows)
			if rows[1] > rows[0]*3/2 {
				t.Errorf("%d rows after 70, and %d after 700; want about as many", rows[0], rows[1])
			}
		})
	}
}

// The events that have waited for an order are applied in steps, and one that comes meanwhile does not pass them.
func TestParkedEventsInSteps(t *testing.T) {
	const lines, events = 100, 200
	g := grownOrder{t, bigShop(t, lines, 1)}
	o, one := bigOrder("O1", lines), bigOrder("O1", lines).Lines
	for i := range one {
		o.Lines[i].Quantity, one[i].Quantity = events+1, 1
	}
	for i := range events {
		g.tell("order.shipped", &event.OrderShipped{Order: "O1", Document: fmt.Sprint("S", i), Lines: one})
	}
	g.rig.Peak = core.Peak{}
	tell(t, g.rig, "order.placed", o)
	tell(t, g.rig, "order.cancelled", &event.OrderCancelled{Order: "O1", Document: "K"})
	g.tell("return.received", &event.ReturnReceived{Order: "O1", Document: "R", Location: "p0", Lines: one})
	if err := g.rig.Peak.CheckBudget(); err != nil {
		t.Error(err)
	}
	if a := g.read(); a.Parked != 0 || a.Lines[0].Shipped != events || a.Lines[0].Cancelled != 1 || a.Lines[0].Returned != 1 {
		t.Errorf("line %+v with %d events parked; want %d shipped, one cancelled and one returned", a.Lines[0], a.Parked, events)
	}
}

// A new version waits behind the parked events too, whether the cancellation that it undoes is among them or not.
func TestReopeningWaitsBehindParkedEvents(t *testing.T) {
	const lines = 130 // a step takes one event
	one := []event.Line{{Line: 1, SKU: "S0000", Quantity: 1}}
	ship, cancel := worthStep{"order.shipped", &event.OrderShipped{Order: "O1", Document: "S", Location: "p0", Lines: one}},
		worthStep{"order.cancelled", &event.OrderCancelled{Order: "O1", Document: "K"}}
	for _, parked := range [][]worthStep{{ship, cancel}, {cancel, ship}} {
		g, o := grownOrder{t, bigShop(t, lines, 1)}, bigOrder("O1", lines)
		for _, step := range parked {
			g.tell(step.kind, step.event)
		}
		g.tell("order.placed", o)
		if waiting := g.read().Parked; waiting != 1 {
			t.Fatalf("%d events wait after the first step; want 1", waiting)
		}
		o.Reopen = true
		tell(t, g.rig, "order.placed", o)
		if _, err := g.rig.Step(state.Second); err != nil {
			t.Fatal(err)
		}
		if a := g.read(); a.Parked != 0 || a.Reserved != 2*lines-1 || a.Lines[0].Shipped != 1 {
			t.Errorf("%s first: %d units are reserved, %d shipped, and %d events parked; want all but the one that has shipped",
				parked[0].kind, a.Reserved, a.Lines[0].Shipped, a.Parked)
		}
	}
}

// Edits leave the lines that they remove, so an order may keep more lines than one event has, but not any number.
func TestEditsOfAllLines(t *testing.T) {
	tier.Require(t, tier.CI)
	rig := bigShop(t, 0, 1)
	for version, want := range []string{"", "", event.CodeLines} {
		o := bigOrder("O1", event.MaxLines)
		for i := range o.Lines {
			o.Lines[i].SKU += fmt.Sprint("-", version)
		}
		o.Edit = version > 0
		effects, err := rig.Tell("order.placed", o, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, r := range effects.Records {
			if d := operatortest.DeadLetterOf(r); d != nil {
				got = d.Code
			}
		}
		if got != want {
			t.Errorf("version %d has the dead letter %q; want %q", version, got, want)
		}
	}
}

// The limits are raised only from their level on, since a replay must fail where the released program did.
func TestRaisedLimitsWaitForTheirLevel(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.LargeShipments-1, 1, retailPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	g, o := grownOrder{t, rig}, bigOrder("O1", 128)
	for i := range o.Lines {
		o.Lines[i].SKU += strings.Repeat("-", 507)
	}
	early := &event.OrderCancelled{Order: "O1", Document: "K", Lines: o.Lines}
	effects, err := rig.Tell("order.cancelled", early, operatortest.Envelope{})
	if err != nil || len(effects.Records) != 1 || operatortest.DeadLetterOf(effects.Records[0]).Code != operators.CodeRowTooLarge {
		t.Fatalf("below the level, parking long lines gives %+v, %v; want the dead letter of the release", effects, err)
	}
	if err := rig.Raise(feature.LargeShipments); err != nil {
		t.Fatal(err)
	}
	g.tell("order.cancelled", early)
	g.tell("order.placed", o)
	if l := g.read().Lines[127]; l.Cancelled != 2 {
		t.Errorf("%d units of the last line are cancelled; want 2", l.Cancelled)
	}
}

// A history that has grown long before it could be indexed is still searched.
func TestVoidFindsHistoryOfBothLevels(t *testing.T) {
	rig, err := operatortest.NewRigAt(feature.SteppedScans-1, 1, retailPlan(t), start)
	if err != nil {
		t.Fatal(err)
	}
	g := grownOrder{t, rig}
	g.tell("stock.counted", &event.StockCounted{SKU: "S0000", Location: "p0", Quantity: 1_000})
	g.place(1_000)
	for i := range 100 {
		g.ship(fmt.Sprint("S", i), "p1", 1)
	}
	if err := rig.Raise(feature.SteppedScans); err != nil {
		t.Fatal(err)
	}
	g.ship("new", "p1", 2)
	for _, document := range []string{"S99", "new"} {
		g.tell("shipment.voided", &event.ShipmentVoided{Order: "O1", Document: document})
	}
	if got := g.read().Lines[0].Shipped; got != 99 {
		t.Errorf("%d units are shipped; want 99", got)
	}
}

// The first attempt has reserved at two places, and very many have followed. A void puts the goods back where they were.
func TestVoidAfterManyAttempts(t *testing.T) {
	const edits = 70
	for _, level := range []uint64{feature.SteppedScans - 1, feature.SteppedScans} {
		rig, err := operatortest.NewRigAt(level, 1, retailPlan(t), start)
		if err != nil {
			t.Fatal(err)
		}
		g := grownOrder{t, rig}
		g.tell("stock.counted", &event.StockCounted{SKU: "S0000", Location: "p0", Quantity: 1_000})
		g.tell("stock.counted", &event.StockCounted{SKU: "S0001", Location: "p1", Quantity: 1_000})
		for i := range int64(edits + 1) {
			o := bigOrder("O1", 2)
			o.Lines[0].Quantity, o.Edit = 1+i, i > 0
			g.tell("order.placed", o)
		}
		g.tell("order.shipped", &event.OrderShipped{Order: "O1", Document: "S"})
		if err := rig.Raise(feature.SteppedScans); err != nil {
			t.Fatal(err)
		}
		g.tell("shipment.voided", &event.ShipmentVoided{Order: "O1", Document: "S"})
		history, got := g.read().History, ""
		for _, l := range history[len(history)-1].Lines {
			for _, p := range l.Parts {
				got += fmt.Sprintf("%d at %s. ", p.Quantity, p.Location)
			}
		}
		if want := "71 at p0. 2 at p1. "; got != want {
			t.Errorf("shipped at level %d: the void puts back %q; want %q", level, got, want)
		}
	}
}
