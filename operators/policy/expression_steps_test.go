package policy_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/policy"
)

// repeatItem returns a literal list.
func repeatItem(item string, n int) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }

// shareLists wraps a test of a and b, two equal lists that have width to the power of depth leaves, and share none of their lists.
func shareLists(width, depth int, test string) string {
	level := "[" + repeatItem("a", width) + "].all(a,[" + repeatItem("b", width) + "].all(b,"
	return "[[1]].all(a,[[1]].all(b," + strings.Repeat(level, depth) + test + strings.Repeat("))", depth+1)
}

var (
	sharedLists      = "[[1]].all(a," + strings.Repeat("[[a,a,a,a,a,a,a,a]].all(a,", 20) + "a==a" + strings.Repeat(")", 21)
	repeatedLiterals = repeatItem("0", 40) + ".all(a," + strings.Repeat("true&&", 100) + "true)"
)

func newStepsVocabulary(t *testing.T) *policy.Vocabulary {
	t.Helper()
	v, err := policy.NewVocabulary([]policy.Variable{{"a.flag", policy.KindFlag}, {"a.n", policy.KindNumber}, {"a.m", policy.KindNumber},
		{"a.text", policy.KindText}, {"v.texts", policy.KindTexts}, {"v.text", policy.KindText}})
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// newLargestFacts returns facts whose comparisons take longest.
func newLargestFacts(v *policy.Vocabulary) *policy.Facts {
	f, longest := v.NewFacts(), strings.Repeat("x", policy.MaxTextBytes)
	f.SetText(5, longest)
	for range 32 {
		f.AddText(4, longest)
	}
	return f
}

// The library's estimate accepts all these. Each keeps its result below the level of metering, and does not take long to find it.
func TestCostlyConditionsAreMetered(t *testing.T) {
	v := newStepsVocabulary(t)
	for name, test := range map[string]struct {
		text         string
		holds, fails bool
	}{
		"a list with itself":     {text: sharedLists, holds: true},
		"equal lists":            {text: shareLists(9, 10, "a==b"), holds: true},
		"unequal":                {text: shareLists(9, 10, "a!=b")},
		"unequal at the end":     {text: shareLists(9, 10, "[[a],[a]]==[[b],[b,b]]")},
		"in":                     {text: shareLists(9, 10, "a in [b]"), holds: true},
		"through a choice":       {text: shareLists(9, 10, "(false?[]:a)==(true?b:[])"), holds: true},
		"doubling":               {text: shareLists(2, 12, "a==b"), holds: true},
		"lists of variables":     {text: repeatItem("v.texts", 30) + "==" + repeatItem("v.texts", 30), holds: true},
		"the largest item":       {text: "[[]," + repeatItem("v.texts", 30) + "].all(x,[x]==[x])", holds: true},
		"long texts":             {text: "[" + repeatItem("v.text", 50) + "].all(x,[" + repeatItem("v.text", 50) + "].all(y," + repeatItem("0", 20) + ".all(i,x==y)))", holds: true, fails: true},
		"repeated literals":      {text: repeatedLiterals, holds: true, fails: true},
		"repeated lists":         {text: repeatItem("0", 30) + ".all(i," + repeatItem("0", 300) + "!=[])", holds: true, fails: true},
		"a failure that is left": {text: repeatedLiterals + "||true", holds: true, fails: true},
		"what is not evaluated":  {text: "true||" + repeatedLiterals, holds: true},
	} {
		e, fault := v.Compile(test.text)
		if fault != nil || !e.HasMeter() {
			t.Errorf("%s: Compile = %v; want an expression with a meter", name, fault)
			continue
		}
		f := newLargestFacts(v)
		for _, level := range []uint8{feature.MeteredConditions - 1, feature.MeteredConditions, feature.MeteredConditions} {
			f.SetLevel(level)
			wantHolds, wantCode, most := test.holds, "", uint64(3*policy.MaxExpressionSteps)
			if test.fails && level >= feature.MeteredConditions {
				wantHolds, wantCode, most = false, policy.CodeTooManySteps, policy.MaxExpressionSteps+policy.MaxExpressionBytes
			}
			holds, code := e.Holds(f)
			if taken, _ := e.CountSteps(); holds != wantHolds || code != wantCode || taken > most {
				t.Errorf("%s at level %d = %t, %q after %d steps; want %t, %q after at most %d", name, level, holds, code, taken, wantHolds, wantCode, most)
			}
		}
	}
}

// What the library's estimate has bounded well is still accepted, and pays for no meter.
func TestLargeOrdinaryConditionsNeedNoMeter(t *testing.T) {
	v := newStepsVocabulary(t)
	for _, text := range []string{
		"v.text in " + repeatItem(`"S-123"`, 120),
		"a.n in " + repeatItem("1", 490),
		repeatItem(`"A-"`, 120) + ".exists(p, v.text.startsWith(p))",
		repeatItem(`"ab"`, 35) + ".exists(p, v.text.contains(p))",
		repeatItem(`"north"`, 25) + ".exists(g, g in v.texts)",
		strings.Repeat("v.text in v.texts || ", 15) + "false",
		"[v.text, a.text] in " + repeatItem(`["web","EUR"]`, 60),
	} {
		if e, fault := v.Compile(text); fault != nil || e.HasMeter() {
			t.Errorf("Compile(%.60s) = %v; want an expression without a meter", text, fault)
		}
	}
}

// A meter changes no result, and never counts more than the bound that lets other expressions do without one.
func TestMeterStaysWithinTheBound(t *testing.T) {
	v, r := newStepsVocabulary(t), rand.New(rand.NewPCG(3, 4))
	texts := []string{"v.text in v.texts", "!(v.text.contains('y'))", "[v.text].all(x, x.endsWith(v.text))", "[v.text, ''] != [v.text, 'y']",
		"[1, 2].exists(x, [[x]] == [[1]] && x == 2)", "[1, 2].all(x, [x] in [[1]])", shareLists(2, 3, "a==b")}
	for range 300 {
		texts = append(texts, expandSymbol(r, 'F', 3))
	}
	f := newLargestFacts(v)
	for _, text := range texts {
		plain, fault := v.Compile(text)
		if fault != nil {
			continue
		}
		metered := *plain
		v.AttachMeter(&metered, text)
		for range 8 {
			f.SetFlag(0, r.IntN(2) == 0)
			f.SetNumber(1, r.Int64N(3)<<(62*r.IntN(2)))
			f.SetNumber(2, r.Int64N(3))
			want, wantCode := plain.Holds(f)
			got, code := metered.Holds(f)
			if taken, most := metered.CountSteps(); got != want || code != wantCode || taken > most {
				t.Fatalf("%s = %t, %q after %d steps; want %t, %q after at most %d", text, got, code, taken, want, wantCode, most)
			}
		}
	}
}
