package policy_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

const tenth = state.One / 10

func withHoldOuts(list ...event.HoldOut) *event.PolicyPublished {
	p := policy.Default(policy.NameActions).Actions
	p.HoldOuts = list
	return &event.PolicyPublished{Name: policy.NameActions, Actions: p}
}

func TestHoldOutFaults(t *testing.T) {
	for want, list := range map[string][]event.HoldOut{
		"hold-outs apply only to marketing":   {{HoldOut: "a", Share: tenth, Actions: []string{"after_care"}}},
		"no rule has the action":              {{HoldOut: "a", Share: tenth, Actions: []string{"winback"}}},
		"share: 0.00":                         {{HoldOut: "a"}},
		"share: 1.00":                         {{HoldOut: "a", Share: state.One}},
		"hold_out: 0 bytes":                   {{Share: tenth}},
		"is listed twice":                     {{HoldOut: "a", Share: tenth}, {HoldOut: "a", Share: tenth, Actions: []string{"win_back"}}},
		"actions: 9 entries, but at most 8":   {{HoldOut: "a", Share: tenth, Actions: make([]string, 9)}},
		"hold_outs: 9 entries, but at most 8": make([]event.HoldOut, 9),
	} {
		if faults := policy.Check(withHoldOuts(list...)); len(faults) != 1 || !strings.Contains(faults[0], want) {
			t.Errorf("Check(%+v) = %q; want one fault with %q", list, faults, want)
		}
	}
}

// The counts are exact, because another hash would move customers between the arms of a running hold-out.
func TestHoldOutsAreStableNestedAndIndependent(t *testing.T) {
	inFirst, inBoth := 0, 0
	for n := range 100_000 {
		id := fmt.Sprint("c-", n)
		if !policy.IsHeldOut("first", tenth, id) {
			continue
		}
		inFirst++
		if policy.IsHeldOut("second", tenth, id) {
			inBoth++
		}
		if !policy.IsHeldOut("first", 2*tenth, id) {
			t.Fatalf("%s is in the tenth, but not in the fifth", id)
		}
	}
	if inFirst != 10258 || inBoth != 1042 {
		t.Errorf("%d are in the first hold-out, and %d in both; want 10258 and 1042", inFirst, inBoth)
	}
}

func TestOnlyTheLastEndedPeriodsAreKept(t *testing.T) {
	rig, err := operatortest.NewRig(storytest.BuildPlan(t, &masterdata.Feature{}), 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	for n := range 11 {
		changing := event.HoldOut{HoldOut: "changing", Share: tenth, Actions: []string{"welcome", "win_back"}[n%2:]}
		if _, err := rig.Tell("policy.published", withHoldOuts(changing, event.HoldOut{HoldOut: "steady", Share: tenth}), operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
	}
	a, err := rig.Query(masterdata.StagePolicy, "policy", policy.NameActions, &policy.Question{History: true})
	if err != nil {
		t.Fatal(err)
	}
	answer := a.(*policy.Answer)
	for _, p := range append(answer.History, answer.Current) {
		if len(p.HoldOutPeriods) > 0 {
			t.Errorf("version %d shows periods, so an earlier release can't publish it again", p.Version)
		}
	}
	versions := map[bool][]int64{}
	for _, p := range answer.HoldOutPeriods {
		versions[p.Ended == 0] = append(versions[p.Ended == 0], p.Version)
	}
	if got, want := fmt.Sprint(versions[true], versions[false]), "[11 1] [3 4 5 6 7 8 9 10]"; got != want {
		t.Errorf("versions of the running and the ended periods = %s; want %s", got, want)
	}
}
