package policy_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

func TestDefaultIsGood(t *testing.T) {
	if faults := policy.Check(newPolicyEvent()); len(faults) > 0 {
		t.Errorf("Check(default) = %v; want none", faults)
	}
	if p := policy.Default("unknown"); p != nil {
		t.Errorf("Default(unknown) = %v; want nil", p)
	}
}

func TestCheckNamesEveryFault(t *testing.T) {
	e := newPolicyEvent()
	p := e.Allocation
	p.ShippingPerParcel, p.HandlingPerUnit = -1, 1_000_001*state.One
	p.SafetyStock, p.ReturnDays = -1, 401
	p.OrderTimeout, p.ReservationTTL = 0, 0
	p.ReturnsTo, p.ConfidenceFloor = "shelf", state.One+1
	p.Pools = []event.PoolRule{{Rule: "a", Pool: "store", Channels: []string{"web"}}, {Rule: "a"}}
	p.Franchises = []event.OwnerRule{{Channels: []string{"own_store"}}}
	faults := policy.Check(e)
	for _, want := range []string{
		"shipping_per_parcel", "handling_per_unit", "safety_stock", "return_days", "order_timeout_us", "reservation_ttl_us",
		"returns_to", "confidence_floor", "pools[0].channels", "pools[1].rule", "pools[1].pool", "pools[1].channels",
		"franchises[0].rule", "franchises[0].owner",
	} {
		if !slices.ContainsFunc(faults, func(f string) bool { return strings.HasPrefix(f, want+":") }) {
			t.Errorf("no fault names %s: %q", want, faults)
		}
	}
	if len(faults) != 14 {
		t.Errorf("%d faults; want 14: %q", len(faults), faults)
	}
	if faults := policy.Check(&event.PolicyPublished{Name: "prices"}); len(faults) != 2 {
		t.Errorf("Check(unknown name, no document) = %q; want two faults", faults)
	}
}

func TestCheckNamesEveryFaultOfRules(t *testing.T) {
	e := newPolicyEvent()
	e.Allocation.Pools = []event.PoolRule{{Rule: "a", Pool: "store", Channels: []string{event.ChannelClasses[0]}}}
	e.Allocation.Rules = []event.AllocationRule{
		forbid("a", `order.channel == "web"`),
		forbid("", `order.channel`),
		forbid("b", `order.chanel == "web"`),
		{Rule: "c", When: `line.quantity > 1.5`, Effect: "double", Cost: 1},
		{Rule: "d", When: `true`, Effect: event.EffectCost},
		{Rule: "e", When: `true`, Effect: event.EffectForbid, Cost: 1},
	}
	faults := policy.Check(e)
	for _, want := range []string{
		"rules[0].rule: ", "rules[1].rule: ", "rules[1].when: not_bool at 1:1", "rules[2].when: name at 1:6",
		"rules[3].when: literal at 1:17", "rules[3].effect: ", "rules[4].cost: ", "rules[5].cost: ",
	} {
		if !slices.ContainsFunc(faults, func(f string) bool { return f == want || strings.HasSuffix(want, " ") && strings.HasPrefix(f, want) }) {
			t.Errorf("no fault is %q: %q", want, faults)
		}
	}
	if len(faults) != 8 {
		t.Errorf("%d faults; want 8: %q", len(faults), faults)
	}
	if detailed := policy.CheckInDetail(e); len(detailed) != 8 || !strings.Contains(strings.Join(detailed, ";"), "order.chanel is not a known variable") {
		t.Errorf("CheckInDetail = %q; want the name that is not a known variable", detailed)
	}
	e.Allocation.Rules = nil
	for i := range 33 {
		e.Allocation.Rules = append(e.Allocation.Rules, forbid(fmt.Sprint(i), "true"))
	}
	if faults := policy.Check(e); len(faults) != 1 || !strings.HasPrefix(faults[0], "rules: 33") {
		t.Errorf("Check(33 rules) = %q; want one fault", faults)
	}
}
