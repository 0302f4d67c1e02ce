package rfid_test

import (
	"slices"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// Orders of both levels know their buyer until they expire or he is erased.
func TestOrdersKnowTheirBuyer(t *testing.T) {
	for _, erased := range []bool{false, true} {
		must := func(_ *operatortest.Effects, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		rig, err := operatortest.NewRigAt(1, 1, plan(t), 20_000*state.Day)
		must(nil, err)
		var told []string
		rig.Emitted = func(r *operators.Record) {
			if r.Topic == "cases" && r.Key == "phone:p7" {
				told = append(told, r.Payload.Value.(*event.PersonTold).Fact.Order)
			}
		}
		tell := func(eventType string, e state.Visitable) { must(rig.Tell(eventType, e, operatortest.Envelope{})) }
		place := func(order string) {
			tell("order.told", &event.OrderTold{Order: order, Time: rig.Now(), Customer: []event.Identifier{{Type: "phone", Value: "p7"}},
				Lines: []event.Line{{Line: 1, SKU: "A", Quantity: 1}}})
		}
		shipAll := func(want ...string) {
			t.Helper()
			for _, order := range []string{"O1", "O2", "O3"} {
				tell("order.happened", &event.PersonTold{Fact: event.Fact{Kind: "order.shipped", Order: order}})
			}
			if !slices.Equal(told, want) {
				t.Errorf("erased: %t: told of %v; want %v", erased, told, want)
			}
			told = nil
		}
		place("O1")
		shipAll("O1")
		must(nil, rig.Raise(2))
		place("O2")
		must(rig.Step(30 * state.Day))
		place("O3")
		shipAll("O2", "O3", "O1", "O2", "O3") // the first two have waited
		if erased {
			tell("erase", &event.IdentifierErased{Time: rig.Now()})
		} else {
			must(rig.Step(35 * state.Day))
			shipAll("O3")
			must(rig.Step(30 * state.Day))
		}
		shipAll()
		must(nil, rig.Rows("trail", "phone:p7", func(table *state.Table, row string, _ state.Visitable) {
			if table.Name != "erasures" {
				t.Errorf("erased: %t: row %q of %s is left", erased, row, table)
			}
		}))
	}
}
