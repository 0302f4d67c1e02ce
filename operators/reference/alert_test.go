package reference_test

import (
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/customers"
)

// newListedCatalogue also has the stage that keeps alerts.
func newListedCatalogue(t *testing.T) *catalogue {
	rig, err := operatortest.NewRigAt(feature.SharedGTINs, 2, storytest.BuildPlan(t, &customers.Feature{}), 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	return &catalogue{Rig: rig, t: t}
}

func (k *catalogue) expectState(id, want, reason string) *action.Alert {
	k.t.Helper()
	answer, err := k.Query(customers.StageAlert, "stock", id, &action.AlertQuestion{})
	a, _ := answer.(*action.Alert)
	if err != nil || a == nil || a.State != want || a.WithdrawalReason != reason {
		k.t.Fatalf("alert %s = %+v, %v; want %s with reason %q", id, a, err, want, reason)
	}
	return a
}

func TestFaultIsKeptUntilItIsCorrected(t *testing.T) {
	k := newListedCatalogue(t)
	k.sendProduct("a", coatGTIN)
	k.sendProduct("b", coatGTIN)
	k.expectAlerts("shared", "shared_gtin [a b] a")
	first := k.lastAlert
	sent := k.expectState(first, action.StateOpen, "").Time
	k.collectAlerts(k.Tell("alert.acknowledged", &event.AlertAcknowledged{Alert: first}, operatortest.Envelope{}))
	for range 20 {
		k.collectAlerts(k.Step(state.Day))
	}
	k.expectAlerts("after 20 days")
	if got := k.expectState(first, action.StateAcknowledged, "").Time; got != sent {
		t.Errorf("time after 20 days = %v; want %v", got, sent)
	}

	k.sendProduct("c", coatGTIN)
	k.expectAlerts("a third product", "shared_gtin [a b c] a")
	k.expectState(first, action.StateWithdrawn, event.WithdrawnReplaced)
	k.sendProduct("b", "")
	k.expectAlerts("partly corrected")
	if names := k.expectState(k.lastAlert, action.StateOpen, "").MasterData.Names; len(names) != 2 {
		t.Errorf("names = %v; want a and c", names)
	}
	k.sendProduct("c", "")
	k.expectAlerts("corrected")
	k.expectState(k.lastAlert, action.StateWithdrawn, event.WithdrawnCorrected)
}

func TestRegisteredBeaconCorrectsASurvey(t *testing.T) {
	k := newListedCatalogue(t)
	k.sendSurvey("shop", "b1/0/7", -60)
	k.expectAlerts("unknown", "survey_beacon_unknown [b1/0/7]")
	k.collectAlerts(k.Tell("beacon", &event.Beacon{Beacon: "b1/0/7", Location: "shop"}, operatortest.Envelope{}))
	k.collectAlerts(k.Step(10 * state.Minute))
	k.expectState(k.lastAlert, action.StateWithdrawn, event.WithdrawnCorrected)
}
