package activity_test

import (
	"strconv"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// Of a shipment that overtakes its buyer, a hundred lines wait, joined or not.
func TestShipmentWaitsByLine(t *testing.T) {
	plan := storytest.CutPlan(t, &customers.Feature{}, []string{"case"}, func(b *topology.Builder) {
		key := func(*event.ActivityRecorded) string { return event.OrderKey("O1") }
		topology.FeedPort(b, "cases", "case<case.opened", key)
		topology.FeedPort(b, "cases", "case<order.happened", key)
		topology.ShowPorts(b, "told", "case>person.told")
	})
	rig, err := operatortest.NewRig(plan, state.Day)
	if err != nil {
		t.Fatal(err)
	}
	var got []event.Fact
	rig.Emitted = func(r *operators.Record) { got = append(got, r.Payload.Value.(*event.ActivityRecorded).Fact) }
	tell := func(eventType string, e *event.ActivityRecorded) {
		if _, err := rig.Tell(eventType, e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	shipment := event.Fact{Kind: event.FactShipped, Source: event.SourceAllocation, ID: operators.RowKey("O1", "D1")}
	for line := range 120 {
		shipment.ID += operators.RowKey(strconv.Itoa(line))
		shipment.Items = append(shipment.Items, event.FactItem{SKU: "S" + strconv.Itoa(line)})
	}
	tell("order.happened", &event.ActivityRecorded{Fact: shipment})
	tell("case.opened", &event.ActivityRecorded{Identifiers: []event.Identifier{{Type: "email", Value: "w"}}})
	if len(got) != 100 {
		t.Fatalf("%d facts; want 100", len(got))
	}
	if f, want := got[99], operators.RowKey("O1", "D1", "99"); f.ID != want || f.SKU != "S99" {
		t.Errorf("last fact = %q of %s; want %q of S99", f.ID, f.SKU, want)
	}
}
