package policy_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

func TestOnlyFirstFaultPrefixIsStored(t *testing.T) {
	rig, err := operatortest.NewRig(storytest.BuildPlan(t, &masterdata.Feature{}), state.Day*20_000)
	if err != nil {
		t.Fatal(err)
	}
	e := newPolicyEvent()
	p := e.Allocation
	// Each step adds a fault that is checked before those of the earlier steps.
	for _, step := range []struct {
		prefix   string
		addFault func()
	}{
		{"rules[0].when", func() { p.Rules = []event.AllocationRule{forbid("r", `order.chanel == "web"`)} }},
		{"franchises[0].rule", func() { p.Franchises = make([]event.OwnerRule, 1) }},
		{"pools, franchises", func() { p.Pools = make([]event.PoolRule, 200) }},
		{"safety_stock", func() { p.SafetyStock = -1 }},
		{"shipping_per_km", func() { p.ShippingPerKM = -1 }},
		{"identity", func() { e.Identity = policy.Default(policy.NameIdentity).Identity }},
		{"author, comment", func() { e.Comment = strings.Repeat("x", 1_001) }},
		{`name "prices"`, func() { e.Name = "prices" }},
	} {
		step.addFault()
		effects, err := rig.Tell("policy.published", e, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		if got, want := effects.Replies[0].Detail, "the first fault is in "+step.prefix; !strings.HasSuffix(got, want) {
			t.Errorf("detail = %q; want it to end in %q", got, want)
		}
	}
}

// A fault may be reworded after its first colon. Replicas of different releases must agree on the text before it.
func TestReleasedFaultPrefixesAreKept(t *testing.T) {
	counts := countFaultPrefixes(t)
	for prefix, released := range releasedFaultPrefixes {
		if counts[prefix] < released {
			t.Errorf("%d faults have the prefix %q; want %d, since dead letters store it", counts[prefix], prefix, released)
		}
	}
}

// releasedFaultPrefixes is the result of countFaultPrefixes for the released feature levels.
var releasedFaultPrefixes = map[string]int{
	"%s": 25, "%s, %s, %s, %s": 1, "%s.%s": 1, "%s.action": 1, "%s.actions": 1, "%s.after_us": 2, "%s.channels": 3,
	"%s.cost": 2, "%s.days": 1, "%s.effect": 1, "%s.entitlements": 1, "%s.escalation": 4, "%s.factor": 2,
	"%s.from": 2, "%s.hold_out": 2, "%s.most": 1, "%s.on": 1, "%s.owner": 1, "%s.pool": 1, "%s.purpose": 2,
	"%s.repeated": 2, "%s.rule": 2, "%s.say": 1, "%s.share": 1, "%s.valid_us": 1, "%s.values": 1, "%s.warranty": 1,
	"%s.when": 1, "%s[%d].weeks": 1, "%s[0].weeks": 1, "author, comment": 1, "bid_prices.horizon_us": 1, "caps": 1,
	"channel_factors": 1, "currency": 3, "declared": 3, "depletion_alerts": 1, "epcis.sources[%d] is empty": 1,
	"execution.count_every_us": 1, "followed_groups": 1, "followed_groups[%d]": 1, "groups": 1, "half_value": 1,
	"hold_outs": 1, "limits": 1, "limits[%d]": 1, "matching.%s": 1, "matching.blocks": 2,
	"matching.fields.%s.common[%d].hash": 1, "media_weights": 3, "most_together, alert_above": 1, "name %q": 3,
	"order_timeout_us": 1, "pickup_preparation_us": 1, "pickup_window_us": 1, "pools, franchises": 1,
	"presence.sold_hours %d": 1, "prices": 1, "purchases.expected": 1, "reservation_ttl_us": 1, "return_days": 1,
	"returns_to": 1, "review_every_us": 1, "rules": 4, "safety_stock": 1, "shadow": 1,
	"shared_above, shared_within_us": 1, "split": 1, "strategies": 1, "tiers": 1, "timezone": 1, "write_at": 1,
}

// countFaultPrefixes counts the package's calls of faultf by their format up to its first colon.
func countFaultPrefixes(t *testing.T) map[string]int {
	t.Helper()
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]int{}
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			if format, ok := readFaultFormat(n); ok {
				prefix, _, _ := strings.Cut(format, ":")
				counts[prefix]++
			}
		}
	}
	return counts
}

// readFaultFormat returns the literal format of a call of faultf.
func readFaultFormat(n ast.Node) (string, bool) {
	call, isCall := n.(*ast.CallExpr)
	if !isCall || len(call.Args) == 0 {
		return "", false
	}
	method, isMethod := call.Fun.(*ast.SelectorExpr)
	literal, isLiteral := call.Args[0].(*ast.BasicLit)
	if !isMethod || !isLiteral || method.Sel.Name != "faultf" {
		return "", false
	}
	format, err := strconv.Unquote(literal.Value)
	return format, err == nil
}
