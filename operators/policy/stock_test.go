package policy_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

func TestStockNeedsLevel5(t *testing.T) {
	published := &event.PolicyPublished{Name: policy.NameStock, Stock: event.DefaultStockPolicy()}
	if lost := new(state.LevelCheck).FindLostField(published, 4); lost != "stock" {
		t.Errorf("the field refused at level 4 = %q; want stock", lost)
	}
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	for level, want := range map[uint64]int64{4: 0, 5: 1} {
		rig, err := operatortest.NewRigAt(level, 1, plan, state.Day*20_000)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := rig.Tell("policy.published", published, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		answer, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameStock, &policy.Question{})
		if err != nil {
			t.Fatal(err)
		}
		if got := answer.(*policy.Answer).Current; got.Version != want || got.Stock == nil {
			t.Errorf("level %d: in force = %+v; want version %d", level, got, want)
		}
	}
}

func TestStockNeedsItsSection(t *testing.T) {
	if faults := policy.Check(&event.PolicyPublished{Name: policy.NameStock}); !slices.Equal(faults, []string{"stock: is missing"}) {
		t.Errorf("faults = %q; want the missing section", faults)
	}
}
