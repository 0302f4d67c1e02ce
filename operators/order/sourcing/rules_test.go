package sourcing

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// newTestEvaluator returns an evaluator of rules for an empty order.
func newTestEvaluator(t *testing.T, rules ...event.AllocationRule) *ruleEvaluator {
	t.Helper()
	r, err := new(policy.Compiler).CompileRules(rules)
	if err != nil {
		t.Fatal(err)
	}
	return beginRules(new(ruleEvaluator), &Request{Rules: r})
}

func beginRules(e *ruleEvaluator, order *Request) *ruleEvaluator {
	e.begin(nil, operators.Broadcast[event.Product]{}, order)
	return e
}

// What rules may cost an attempt is bounded: those that are not reached hold.
func TestRulesThatAreNotReachedHold(t *testing.T) {
	a := newTestEvaluator(t, event.AllocationRule{Rule: "r", When: `place.location == "elsewhere"`, Effect: event.EffectForbid})
	p := &Place{Site: &Site{Location: "shop", row: &unknownPlace}}
	if why := a.evalPlaceRules(p); why != "" || a.work == 0 {
		t.Fatalf("rulePlace = %q after %d; want none, and some work", why, a.work)
	}
	a.work = maxRuleWork - a.work
	if why := a.evalPlaceRules(p); why != "" {
		t.Errorf("rulePlace at the bound = %q; want none", why)
	}
	if why, want := a.evalPlaceRules(p), "rule:r (too_much_work)"; why != want {
		t.Errorf("rulePlace above the bound = %q; want %q", why, want)
	}
	beginRules(a, &Request{Rules: a.rules})
	if why := a.evalPlaceRules(p); why != "" {
		t.Errorf("rulePlace of the next load = %q; want none", why)
	}
}

// A cost is added once per place, however many lines it holds for, and not for
// an offer that is out.
func TestRuleCostsAreAddedOnce(t *testing.T) {
	cost := func(name, when string) event.AllocationRule {
		return event.AllocationRule{Rule: name, When: when, Effect: event.EffectCost, Cost: state.One}
	}
	a := newTestEvaluator(t, cost("big", "line.quantity > 1"), cost("bi", "line.quantity > 1"),
		event.AllocationRule{Rule: "out", When: `line.sku == "B"`, Effect: event.EffectForbid})
	p := &Place{Site: &Site{Location: "shop", row: &unknownPlace}}
	if why := a.evalOfferRules(p, "store", &SKU{Name: "B", Quantity: 2}); why != "rule:out" || p.RuleCost != 0 {
		t.Errorf("ruleOffer(B) = %q, adds %s; want rule:out and nothing", why, p.RuleCost)
	}
	for range 2 {
		if why := a.evalOfferRules(p, "store", &SKU{Name: "A", Quantity: 2}); why != "" || p.RuleCost != 2*state.One || len(p.Added) != 2 {
			t.Errorf("ruleOffer(A) = %q, adds %s by %v; want 2", why, p.RuleCost, p.Added)
		}
	}
}

// Rules are compiled once, and again only when they are others.
func TestRulesAreCompiledOnce(t *testing.T) {
	var inForce, shadow RuleCache
	compiler := new(policy.Compiler)
	rules := []event.AllocationRule{{Rule: "r", When: "true", Effect: event.EffectForbid}}
	first := inForce.Compile(compiler, &event.AllocationPolicy{Rules: rules})
	again := inForce.Compile(compiler, &event.AllocationPolicy{Rules: append([]event.AllocationRule{}, rules...)})
	other := inForce.Compile(compiler, &event.AllocationPolicy{Rules: append(rules, event.AllocationRule{Rule: "s", When: "false"})})
	if first != again || first == other || shadow.Compile(compiler, &event.AllocationPolicy{}) != nil {
		t.Errorf("compiled = %p, %p, then %p; want the same twice, another, and none without rules", first, again, other)
	}
}

// BenchmarkRules is what rules cost an offer; conditions ask for line and place.
func BenchmarkRules(b *testing.B) {
	var list []event.AllocationRule
	for i := range 8 {
		list = append(list, event.AllocationRule{Rule: fmt.Sprint(i), When: `line.quantity > 3 && place.kind == "store" && order.channel in ["web", "social"]`, Effect: event.EffectForbid})
	}
	r, err := new(policy.Compiler).CompileRules(list)
	if err != nil {
		b.Fatal(err)
	}
	a := beginRules(new(ruleEvaluator), &Request{Terms: terms.Terms{Channel: "own_online"}, Rules: r})
	places := []Place{{Site: &Site{Location: "a", row: &event.Location{Kind: "store"}}}, {Site: &Site{Location: "b", row: &event.Location{Kind: "warehouse"}}}}
	s := &SKU{Name: "A", Quantity: 9}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		a.work = 0
		a.evalOfferRules(&places[i%2], "store", s)
	}
}

// A stored rule of too many steps keeps its result below the level of metering. From then on it holds, says why, and is charged in full.
func TestStoredRuleIsMeteredFromLevel7(t *testing.T) {
	when := "![" + strings.Repeat("0,", 40) + "0].all(a," + strings.Repeat("true&&", 100) + "true)"
	rules := newTestEvaluator(t, event.AllocationRule{Rule: "r", When: when, Effect: event.EffectForbid}).rules
	p := &Place{Site: &Site{Location: "shop", row: &unknownPlace}}
	e := beginRules(new(ruleEvaluator), &Request{Rules: rules, Level: feature.MeteredConditions - 1})
	if why := e.evalPlaceRules(p); why != "" || e.work >= policy.MaxExpressionCost/2 {
		t.Errorf("below the level: evalPlaceRules = %q for %d units; want none, for the library's estimate", why, e.work)
	}
	beginRules(e, &Request{Rules: rules, Level: feature.MeteredConditions})
	if why, want := e.evalPlaceRules(p), "rule:r (too_many_steps)"; why != want || e.work != policy.MaxExpressionCost {
		t.Errorf("evalPlaceRules = %q for %d units; want %q for %d", why, e.work, want, policy.MaxExpressionCost)
	}
}
