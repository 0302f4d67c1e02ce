package policy_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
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
	released, err := os.ReadFile("testdata/fault_prefixes.golden") // one line per call of faultf
	if err != nil {
		t.Fatal(err)
	}
	counts := countFaultPrefixes(t)
	for prefix := range strings.SplitSeq(strings.TrimSpace(string(released)), "\n") {
		counts[prefix]--
		if counts[prefix] < 0 {
			t.Errorf("a fault with the prefix %q is gone: dead letters store it, so keep it for released levels", prefix)
		}
	}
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
