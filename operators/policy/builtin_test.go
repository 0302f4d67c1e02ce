package policy_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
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

// The built-in welcome has a setting that earlier levels refuse, so they must not show it.
func TestBuiltInActionsCanBePublishedAtEveryLevel(t *testing.T) {
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	for level := uint64(feature.First); level <= feature.Newest; level++ {
		rig, err := operatortest.NewRigAt(level, 1, plan, state.Day*20_000)
		if err != nil {
			t.Fatal(err)
		}
		readInForce := func() event.Policy {
			a, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameActions, &policy.Question{})
			if err != nil {
				t.Fatal(err)
			}
			return a.(*policy.Answer).Current
		}
		again := &event.PolicyPublished{Name: policy.NameActions, Actions: readInForce().Actions}
		if _, err := rig.Tell("policy.published", again, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		if got := readInForce().Version; got != 1 {
			t.Errorf("level %d: version %d is in force; want 1", level, got)
		}
	}
}

func TestDeadlinesAreOffUntilTheUpgrade(t *testing.T) {
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	for level, want := range map[uint64]bool{feature.Deadlines - 1: true, feature.Deadlines: false} {
		rig, err := operatortest.NewRigAt(level, 1, plan, state.Day*20_000)
		if err != nil {
			t.Fatal(err)
		}
		a, err := rig.Query(masterdata.StagePolicy, "off", policy.NameReports, &operators.NoQuestion{})
		if err != nil {
			t.Fatal(err)
		}
		if off := a.(*policy.OffAnswer).Names; slices.Contains(off, "deadlines") != want {
			t.Errorf("off at level %d = %v; want deadlines among them: %v", level, off, want)
		}
	}
}
