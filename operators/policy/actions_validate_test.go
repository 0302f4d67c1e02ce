package policy_test

import (
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Unreachable rules and caps are reported to the author, but do not invalidate a published
// policy.
func TestIdleActions(t *testing.T) {
	e := publishedActions()
	e.Actions.Rules[1].On = []string{"order.placed", "order.paid"}
	e.Actions.Caps = []event.ContactCap{{Cap: "weekly", Actions: []string{e.Actions.Rules[0].Action, "tell_nobody"}, Most: 1, Days: 7}}
	faults := policy.CheckInDetail(e)
	if len(faults) != 2 || !strings.HasPrefix(faults[0], `rules[1].on: "order.paid" is not one of [cart.added `) ||
		!strings.HasPrefix(faults[1], `caps[0].actions: "tell_nobody" is not one of [`) || !strings.Contains(faults[1], e.Actions.Rules[0].Action) {
		t.Errorf("CheckInDetail = %q; want the trigger and the action that there are not", faults)
	}
	if faults := policy.Check(e); len(faults) > 0 {
		t.Errorf("Check = %q; want none", faults)
	}
}

func TestCheckNamesEveryFaultOfActions(t *testing.T) {
	e := publishedActions()
	e.Shadow, e.Allocation = true, policy.Default(policy.NameAllocation).Allocation
	p := e.Actions
	p.QuietFrom, p.Timezone, p.NewShare, p.Nothing = "9pm", "Mars/Olympus", -1, state.One+1
	p.HalfValue, p.CoolDown, p.Delivery = 0, -1, -1
	p.Caps = []event.ContactCap{{Cap: "a", Most: -1, Days: 32}, {Cap: "a", Days: 1}}
	p.Rules = []event.ActionRule{
		{Rule: "r", Action: "x", On: []string{"k"}, Purpose: "fun", About: "all", To: "boss", Once: "ever", Valid: 8 * state.Day,
			Propensity: -1, Context: -1, Lever: -1, Again: -1, After: -1, When: "stock.here > 0", Suits: "weather.sunny",
			Escalation: []event.TimeOut{{After: 1}}, Say: strings.Repeat("a", 201)},
		{Rule: "r", Purpose: event.PurposeService, To: event.ToCustomer, Once: event.OncePerVisit,
			Escalation: make([]event.TimeOut, 1)},
	}
	faults := policy.Check(e)
	want := []string{
		"allocation", "shadow", "quiet_from", "timezone", "new_share", "nothing", "half_value", "cool_down_us", "delivery_us",
		"caps[0].most", "caps[0].days", "caps[1].rule",
		"rules[0].purpose", "rules[0].about", "rules[0].to", "rules[0].once", "rules[0].propensity", "rules[0].context",
		"rules[0].lever", "rules[0].again_us", "rules[0].after_us", "rules[0].valid_us", "rules[0].say", "rules[0].escalation", "rules[0].when", "rules[0].suits",
		"rules[1].rule", "rules[1].action", "rules[1].on", "rules[1].valid_us", "rules[1].escalation", "rules[1].escalation",
	}
	for _, w := range want {
		if !slices.ContainsFunc(faults, func(f string) bool { return strings.HasPrefix(f, w+":") }) {
			t.Errorf("no fault names %s", w)
		}
	}
	if len(faults) != len(want) {
		t.Errorf("%d faults; want %d:\n%s", len(faults), len(want), strings.Join(faults, "\n"))
	}
	if faults := policy.Check(&event.PolicyPublished{Name: policy.NameActions}); len(faults) != 1 {
		t.Errorf("Check(no document) = %q; want one fault", faults)
	}
}
