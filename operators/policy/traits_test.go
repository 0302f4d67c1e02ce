package policy_test

import (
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

func TestTraitsPolicyTakesOnlyCodes(t *testing.T) {
	ages := event.DeclaredTrait{Trait: "age_band", Values: []string{"18-24", "50-plus"}}
	for _, test := range []struct {
		declared []event.DeclaredTrait
		want     string
	}{
		{[]event.DeclaredTrait{ages}, ""},
		{nil, "declared: 0 traits"},
		{make([]event.DeclaredTrait, policy.MaxTraits+1), "declared: 17 traits"},
		{[]event.DeclaredTrait{ages, ages}, `declared[1].trait: "age_band" is listed twice`},
		{[]event.DeclaredTrait{{Trait: "age_band"}}, "declared[0].values: 0"},
		{[]event.DeclaredTrait{{Trait: "age:band", Values: ages.Values}}, "declared[0].trait: "},
		{[]event.DeclaredTrait{{Trait: "stage", Values: []string{"young family"}}}, "declared[0].values: "},
	} {
		got := strings.Join(policy.CheckInDetail(&event.PolicyPublished{Name: policy.NameTraits, Traits: &event.TraitsPolicy{Enabled: true, Declared: test.declared}}), "; ")
		if !strings.HasPrefix(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("faults of %v = %q; want %q", test.declared, got, test.want)
		}
	}
}

// A build of the last release refuses these variables, so they must be refused until it can no longer run.
func TestListsOfCustomerNeedTheirLevel(t *testing.T) {
	plan := storytest.CutPlan(t, &masterdata.Feature{}, []string{"policy"}, nil)
	for _, when := range []string{`"age_band:18-24" in customer.traits`, `!("free_shipping" in customer.entitlements) && customer.traits != ["a:b"]`} {
		e := publishedActions()
		e.Actions.Rules[0].When = when
		for level, want := range map[uint64]int{feature.Traits - 1: 1, feature.Traits: 0} {
			rig, err := operatortest.NewRigAt(level, 1, plan, 20_000*state.Day)
			if err != nil {
				t.Fatal(err)
			}
			if got, err := rig.Tell("policy.published", e, operatortest.Envelope{}); err != nil || len(got.Records) != want {
				t.Errorf("publishing %s at level %d = %+v, %v; want %d dead letters", when, level, got, err, want)
			}
		}
	}
}
