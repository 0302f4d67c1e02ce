package policy_test

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

// fewSharedLists takes too many steps, without nesting too many lists.
var fewSharedLists = "[[1]].all(a," + strings.Repeat("[[a,a,a,a,a,a,a,a]].all(a,", 7) + "a==a" + strings.Repeat(")", 8)

// listPoliciesWith returns a policy for each place in which a condition can stand, by the field's name.
func listPoliciesWith(condition string) map[string]*event.PolicyPublished {
	allocation, when, suits := newPolicyEvent(), publishedActions(), publishedActions()
	allocation.Allocation.Rules = []event.AllocationRule{forbid("r", condition)}
	when.Actions.Rules[1].When, suits.Actions.Rules[1].Suits = condition, condition
	segments := &event.SegmentsPolicy{ReviewEvery: state.Day, Declared: []event.Segment{{Segment: "s", When: condition}}}
	return map[string]*event.PolicyPublished{"rules[0].when": allocation, "rules[1].when": when, "rules[1].suits": suits,
		"declared[0].when": {Name: policy.NameSegments, Segments: segments}}
}

func TestCostlyConditionIsKeptOutOfTheLog(t *testing.T) {
	input := storytest.BuildPlan(t, &masterdata.Feature{}).Input("policy.published")
	if input.Topic != "" {
		t.Errorf("policies come on the topic %s, which is not screened", input.Topic)
	}
	for field, e := range listPoliciesWith(fewSharedLists) {
		want := field + ": cost at 1:1: may take more than 5000 steps"
		if why := input.Screener.ScreenInput(e); why == nil || why.Code != policy.CodeInvalid || why.Detail != want {
			t.Errorf("ScreenInput = %v; want %s", why, want)
		}
		if faults := policy.CheckInDetail(e); !slices.Equal(faults, []string{want}) {
			t.Errorf("CheckInDetail = %q; want %s", faults, want)
		}
	}
	for _, condition := range []string{"true", "not valid"} {
		for field, e := range listPoliciesWith(condition) {
			if why := input.Screener.ScreenInput(e); why != nil {
				t.Errorf("ScreenInput(%s: %s) = %v; want it left to the operator", field, condition, why)
			}
		}
	}
}

// A log of a released level may hold such a policy, which its replay must accept again.
func TestOperatorRefusesCostlyConditionOnlyFromLevel7(t *testing.T) {
	plan := storytest.BuildPlan(t, &masterdata.Feature{})
	for level, wantCode := range map[uint64]string{feature.MeteredConditions - 1: "", feature.MeteredConditions: policy.CodeInvalid} {
		rig, err := operatortest.NewRigAt(level, 1, plan, state.Day*20_000)
		if err != nil {
			t.Fatal(err)
		}
		for field, e := range listPoliciesWith(fewSharedLists) {
			effects, err := rig.Tell("policy.published", e, operatortest.Envelope{})
			if err != nil {
				t.Fatal(err)
			}
			if code := effects.Replies[0].Code; code != wantCode {
				t.Errorf("level %d, %s: code = %q; want %q", level, field, code, wantCode)
			}
			a, err := rig.Query(masterdata.StagePolicy, "policy", e.Name, &policy.Question{})
			if err != nil {
				t.Fatal(err)
			}
			if stored := strings.Join(policy.FindCostly(&a.(*policy.Answer).Current), ";"); strings.HasPrefix(stored, field) != (wantCode == "") {
				t.Errorf("level %d, %s: FindCostly of the policy in force = %q", level, field, stored)
			}
		}
	}
}

// The type check of such a condition would take seconds, so it must not get that far.
func TestDeeplyNestedListsAreRefusedUncompiled(t *testing.T) {
	const illTyped = "1==true"
	for condition, want := range map[string]string{
		"[[]].all(a," + strings.Repeat("[[[[[[[[a]]]]]]]].all(a,", 20) + illTyped + strings.Repeat(")", 21):         ": cost at 1:1: nests more than 8 lists",
		"[[]].all(a," + strings.Repeat("[[true?[true?[a]:[]]:[]]].all(a,", 11) + illTyped + strings.Repeat(")", 12): ": cost at 1:1: nests more than 8 lists",
		"[1,2] in " + repeatItem("[1,-2]", 60): "",
	} {
		for field, e := range listPoliciesWith(condition) {
			why := new(policy.Operator).ScreenInput(e)
			if (why == nil) != (want == "") || why != nil && why.Detail != field+want {
				t.Errorf("ScreenInput(%s: %.40s) = %v; want %q", field, condition, why, want)
			}
		}
	}
}
