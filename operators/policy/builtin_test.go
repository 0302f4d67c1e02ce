package policy_test

import (
	"testing"

	"anabranch.dev/internal/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

func TestOnlyNewClustersCountSalesUnasked(t *testing.T) {
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	for founded, want := range map[uint64]bool{1: false, 6: false, 7: true} {
		rig, err := operatortest.NewRigAt(founded, 3, plan, state.Day*20_000)
		if err != nil {
			t.Fatal(err)
		}
		if err := rig.MarkNewCluster(); err != nil {
			t.Fatal(err)
		}
		if err := rig.Raise(feature.Newest); err != nil {
			t.Fatal(err)
		}
		a, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameReports, &policy.Question{})
		if err != nil {
			t.Fatal(err)
		}
		if got := a.(*policy.Answer).Current; got.Version != 0 || got.Reports.CountSales != want {
			t.Errorf("founded at level %d: version %d with count_sales %v; want 0 with %v", founded, got.Version, got.Reports.CountSales, want)
		}
	}
}
