package trace_test

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/tracing"
)

const (
	start           = 20_605 * state.Day
	gln, gtin, tote = "4012345000115", "80614141123458", "(00)106141412345678908"
)

// depot receives a tote, and follows the stock that its content brings.
type depot struct {
	*operatortest.Rig
	t      *testing.T
	plan   *topology.Plan
	events int
	onHand int64
}

func openDepot(t *testing.T, level uint64) *depot {
	plan := storytest.BuildPlan(t, &tracing.Feature{})
	rig, err := operatortest.NewRigAt(level, 1, plan, start)
	if err != nil {
		t.Fatal(err)
	}
	d := &depot{Rig: rig, t: t, plan: plan}
	rig.Emitted = func(r *operators.Record) {
		switch e := r.Payload.Value.(type) {
		case *operators.DeadLetter:
			t.Errorf("dead letter %+v", e)
		case *event.StockLevel:
			d.onHand = e.OnHand
		}
	}
	rules := event.DefaultStockPolicy()
	rules.EPCIS.Sources = []string{"wms"}
	d.sendEvent("policy.published", &event.PolicyPublished{Name: "stock", Stock: rules}, 0)
	d.sendEvent("location", &event.Location{Location: "W", Kind: "warehouse", GLN: gln}, 0)
	d.sendEvent("product", &event.Product{SKU: "A", GTIN: gtin}, 0)
	return d
}

// sendEvent sends an event of a time, or with 0 of the present, and lets a second pass.
func (d *depot) sendEvent(name string, e state.Visitable, at state.Time) {
	d.t.Helper()
	if _, err := d.Tell(name, e, operatortest.Envelope{Time: at}); err != nil {
		d.t.Fatal(err)
	}
	if _, err := d.Step(state.Second); err != nil {
		d.t.Fatal(err)
	}
}

func (d *depot) captureEvent(e event.EPCISEvent, at state.Time) {
	d.t.Helper()
	d.events++
	e.Hash, e.Sender = fmt.Sprint("h", d.events), "wms"
	e.EventID = e.Hash
	d.sendEvent(event.TypeEPCIS, &e, at)
}

func listItems(from, to int) (items []event.Object) {
	for i := from; i < to; i++ {
		items = append(items, event.Object{Key: fmt.Sprintf("(01)%s(21)%d", gtin, i), GTIN: gtin, Quantity: state.One})
	}
	return items
}

func (d *depot) packItems(from, to int, at state.Time) {
	d.captureEvent(event.EPCISEvent{Parent: tote, Action: event.EPCISAdd, Children: listItems(from, to)}, at)
}

func (d *depot) pickItems(from, to int) {
	d.captureEvent(event.EPCISEvent{Parent: tote, Action: event.EPCISDelete, Children: listItems(from, to)}, 0)
}

func (d *depot) emptyTote() {
	d.captureEvent(event.EPCISEvent{Parent: tote, Action: event.EPCISDelete}, 0)
}

// receiveTote returns the most work of a message.
func (d *depot) receiveTote(want int) core.Work {
	d.t.Helper()
	d.Peak = core.Peak{}
	d.captureEvent(event.EPCISEvent{GLN: gln, Step: event.StepReceived, Objects: []event.Object{{Key: tote, Quantity: state.One}}}, 0)
	if d.onHand != int64(want) {
		d.t.Errorf("%d on hand; want %d", d.onHand, want)
	}
	return d.Peak.Work
}

func TestReusedContainerCostsNoMore(t *testing.T) {
	measure := func(trips int) int {
		d := openDepot(t, feature.Newest)
		for trip := range trips {
			d.packItems(10*trip, 10*trip+10, 0)
			d.emptyTote()
		}
		d.packItems(100_000, 100_003, 0)
		return d.receiveTote(3).Rows
	}
	few, many := measure(2), measure(200)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a move reads %d rows, and %d after a hundred times the trips", few, many)
	}
}

// The tote is never said to be empty, and is seen only while it is full.
func TestContainerEmptiedByPicksCostsNoMore(t *testing.T) {
	measure := func(trips int) int {
		d := openDepot(t, feature.Newest)
		for trip := range trips {
			d.packItems(10*trip, 10*trip+10, 0)
			d.captureEvent(event.EPCISEvent{GLN: gln, Objects: []event.Object{{Key: tote, Quantity: state.One}}}, 0)
			d.pickItems(10*trip, 10*trip+10)
		}
		d.packItems(100_000, 100_003, 0)
		return d.receiveTote(3).Rows
	}
	few, many := measure(2), measure(200)
	t.Log(few, many)
	if many > 2*few {
		t.Errorf("a move reads %d rows, and %d after a hundred times the trips", few, many)
	}
}

func TestPickReadsNoOtherLinks(t *testing.T) {
	measure := func(items int) int {
		d := openDepot(t, feature.Newest)
		d.packItems(0, items, 0)
		d.Peak = core.Peak{}
		d.pickItems(0, 1)
		return d.Peak.Rows
	}
	few, many := measure(50), measure(5_000)
	if many > 2*few {
		t.Errorf("a pick reads %d rows, and %d from a hundred times the items", few, many)
	}
}

func TestCasesOfAPalletTakeTurns(t *testing.T) {
	const cases, items = 100, 30
	d := openDepot(t, feature.Newest)
	pallet := event.EPCISEvent{Parent: tote, Action: event.EPCISAdd}
	for i := range cases {
		key := fmt.Sprint("urn:example:case:", i)
		d.captureEvent(event.EPCISEvent{Parent: key, Action: event.EPCISAdd, Children: listItems(i*items, (i+1)*items)}, 0)
		pallet.Children = append(pallet.Children, event.Object{Key: key, Quantity: state.One})
	}
	d.captureEvent(pallet, 0)
	steps, most := map[state.Time]int{}, 0
	timer := d.plan.Stage(tracing.StageEPCISObject).Decl.Timers[0]
	fire := timer.Fire
	timer.Fire = func(c operators.Context, id string) error {
		steps[c.LogTime()]++
		most = max(most, steps[c.LogTime()])
		return fire(c, id)
	}
	d.receiveTote(cases * items)
	if most == 0 || most > cases/10 {
		t.Errorf("%d cases move at one time; want a few", most)
	}
}

// The quantities add up to 2^64 and five units.
func TestAbsurdQuantitiesDoNotWrap(t *testing.T) {
	quantities := []state.Decimal{1 << 62, 1 << 62, 1 << 62, 1 << 62, 5 * state.One}
	makeLot := func(lot int, quantity state.Decimal) event.Object {
		return event.Object{Key: fmt.Sprintf("(01)%s(10)%d ", gtin, lot), GTIN: gtin, Class: true, Quantity: quantity}
	}
	for _, isPacked := range []bool{true, false} {
		d, letters := openDepot(t, feature.WideSums), 0
		follow := d.Emitted
		d.Emitted = func(r *operators.Record) {
			if operatortest.DeadLetterOf(r) != nil {
				letters++
				return
			}
			follow(r)
		}
		receipt := event.EPCISEvent{GLN: gln, Step: event.StepReceived}
		for i, quantity := range quantities {
			if isPacked {
				d.captureEvent(event.EPCISEvent{Parent: tote, Action: event.EPCISAdd, Children: []event.Object{makeLot(0, quantity)}}, 0)
				receipt.Objects = []event.Object{{Key: tote, Quantity: state.One}}
			} else {
				receipt.Objects = append(receipt.Objects, makeLot(i, quantity))
			}
		}
		d.captureEvent(receipt, 0)
		if d.onHand != 0 || letters != 1 {
			t.Errorf("packed %t: %d on hand after %d dead letters; want none after one", isPacked, d.onHand, letters)
		}
	}
}

func TestLatePackingFillsAnEmptiedContainer(t *testing.T) {
	d := openDepot(t, feature.Newest)
	first := d.Now()
	d.packItems(0, 1, 0)
	d.captureEvent(event.EPCISEvent{Parent: tote, Action: event.EPCISDelete, Children: []event.Object{{Key: "(01)" + gtin + "(21)0"}}}, 0)
	d.packItems(1, 3, first)
	d.packItems(3, 4, 0)
	d.receiveTote(3)
}

func TestLargeContainerMovesInSteps(t *testing.T) {
	const items = 3_000
	d := openDepot(t, feature.SteppedScans-1)
	d.packItems(0, items, 0)
	if err := d.Raise(feature.SteppedScans); err != nil {
		t.Fatal(err)
	}
	work := d.receiveTote(items)
	t.Log(work)
	if work.Exceeds(core.Budget) {
		t.Errorf("a message caused %s; the budget is %s", work, core.Budget)
	}
}
