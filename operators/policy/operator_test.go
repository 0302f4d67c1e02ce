package policy_test

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

func newPolicyEvent() *event.PolicyPublished {
	good := *policy.Default(policy.NameAllocation).Allocation
	return &event.PolicyPublished{Name: policy.NameAllocation, Author: "ops", Allocation: &good}
}

func TestVersionsAndHistory(t *testing.T) {
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	rig, err := operatortest.NewRig(plan, state.Day*20_000)
	if err != nil {
		t.Fatal(err)
	}
	ask := func() *policy.Answer {
		a, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameAllocation, &policy.Question{History: true})
		if err != nil {
			t.Fatal(err)
		}
		return a.(*policy.Answer)
	}
	if got := ask(); got.Current.Version != 0 || len(got.History) != 1 {
		t.Errorf("before any publication: version %d of %d; want 0 of 1", got.Current.Version, len(got.History))
	}
	const publications = policy.KeptVersions + 5
	for i := range publications {
		e := newPolicyEvent()
		e.Comment = fmt.Sprint(i + 1)
		if _, err := rig.Tell("policy.published", e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	bad := newPolicyEvent()
	bad.Allocation.ReturnsTo = ""
	effects, err := rig.Tell("policy.published", bad, operatortest.Envelope{})
	if err != nil {
		t.Fatal(err)
	}
	var codes []string
	for _, r := range effects.Records {
		if d := operatortest.DeadLetterOf(r); d != nil {
			codes = append(codes, d.Code)
		}
	}
	if !slices.Equal(codes, []string{policy.CodeInvalid}) {
		t.Errorf("a faulty policy: dead letters %v; want %s", codes, policy.CodeInvalid)
	}
	got := ask()
	if got.Current.Version != publications || got.Current.Comment != fmt.Sprint(publications) {
		t.Errorf("current is version %d, %q; want %d", got.Current.Version, got.Current.Comment, publications)
	}
	if n := len(got.History); n != policy.KeptVersions+1 || got.History[0].Version != publications ||
		got.History[n-2].Version != publications-policy.KeptVersions+1 || got.History[n-1].Version != 0 {
		t.Errorf("history has %d versions from %d to %d", n, got.History[0].Version, got.History[n-1].Version)
	}
}

func TestWindowsZoneIsTakenFromLevel6(t *testing.T) {
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	for level, want := range map[uint64]string{5: policy.Default(policy.NameActions).Actions.Timezone, 6: "Europe/Berlin"} {
		rig, err := operatortest.NewRigAt(level, 1, plan, state.Day*20_000)
		if err != nil {
			t.Fatal(err)
		}
		e := publishedActions()
		e.Actions.Timezone = "W. Europe Standard Time"
		if _, err := rig.Tell("policy.published", e, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		a, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameActions, &policy.Question{})
		if err != nil {
			t.Fatal(err)
		}
		if got := a.(*policy.Answer).Current.Actions.Timezone; got != want {
			t.Errorf("level %d: timezone = %q; want %q", level, got, want)
		}
	}
}

func TestExpectedVersion(t *testing.T) {
	rig, err := operatortest.NewRig(storytest.BuildPlan(t, &masterdata.Feature{}), state.Day*20_000)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		what     string
		expected int64
		shadow   bool
		code     string
		inForce  int64
	}{
		{"the first editor", 1, false, "", 1},
		{"the second editor of version 0", 1, false, policy.CodeChanged, 1},
		{"a version that is not yet due", 3, false, policy.CodeChanged, 1},
		{"a shadow, for which the refusals have left the number", 2, true, "", 1},
		{"an editor who has not seen the shadow", 2, false, policy.CodeChanged, 1},
		{"an editor who has seen it", 3, false, "", 3},
		{"an editor who expects nothing", 0, false, "", 4},
	} {
		e := newPolicyEvent()
		e.ExpectedVersion, e.Shadow = step.expected, step.shadow
		effects, err := rig.Tell("policy.published", e, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		code := ""
		for _, r := range effects.Records {
			if d := operatortest.DeadLetterOf(r); d != nil {
				code = d.Code
			}
		}
		a, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameAllocation, &policy.Question{})
		if err != nil {
			t.Fatal(err)
		}
		if inForce := a.(*policy.Answer).Current.Version; code != step.code || inForce != step.inForce {
			t.Errorf("%s: dead letter %q, version %d in force; want %q, %d", step.what, code, inForce, step.code, step.inForce)
		}
	}
}
