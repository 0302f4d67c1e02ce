package policy_test

import (
	"slices"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

func publishedActions() *event.PolicyPublished {
	p := policy.Default(policy.NameActions).Actions
	p.Rules[len(p.Rules)-1].Once = event.OncePerTrigger // so that every feature level takes the welcome
	return &event.PolicyPublished{Name: policy.NameActions, Actions: p}
}

func TestDefaultActionsAreGood(t *testing.T) {
	if faults := policy.CheckInDetail(publishedActions()); len(faults) > 0 {
		t.Errorf("Check(default) = %q; want none", faults)
	}
}

// Every rule waits for something that happens.
func TestDefaultActionsHaveTriggers(t *testing.T) {
	for _, r := range policy.Default(policy.NameActions).Actions.Rules {
		for _, kind := range r.On {
			if !slices.Contains(event.Triggers, kind) {
				t.Errorf("rule %s is on %s, which calls for nothing", r.Rule, kind)
			}
		}
	}
}
