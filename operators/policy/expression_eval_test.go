package policy_test

import (
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"

	"anabranch.dev/operators/policy"
)

// grammar makes flags (F), numbers (N), texts (T) and lists (L); the first three of each are leaves.
var grammar = map[rune][]string{
	'F': {"a.flag", "true", "false", "!(F)", "(F && F && F)", "(F || F)", "(F ? F : F)", "(F == F)", "(N < N)", "(N <= N)", "(N > N)",
		"(N >= N)", "(N != N)", "(T == T)", "(N in L)", "(T in [T, T])", "(L == L)", "(L in [L, L])", "T.startsWith(T)", "T.endsWith(T)",
		"T.contains(T)", "[N, N].exists(x, x * N > 0 && F)", "[N, N].all(x, [N, x].exists(x, x + N < 0) || x == N)", "[].all(x, F)",
		"[L, L].exists(x, N in x)"},
	'N': {"a.n", "a.m", "1", "(N + N)", "(N - N)", "(N * N)", "-(N)", "(F ? N : N)"},
	'T': {"a.text", "'a'", "''", "(F ? T : 'b')"},
	'L': {"[1]", "[a.n]", "[a.m, 1]", "[N, N]", "(F ? L : [])"},
}

func expandSymbol(r *rand.Rand, symbol rune, depth int) string {
	choices := grammar[symbol]
	if choices == nil {
		return string(symbol)
	}
	if depth == 0 {
		choices = choices[:3]
	}
	var text strings.Builder
	for _, s := range choices[r.IntN(len(choices))] {
		text.WriteString(expandSymbol(r, s, depth-1))
	}
	return text.String()
}

// Conditions come out as by the library's interpreter, which the first release decides with.
func TestEvaluationAgreesWithLibrary(t *testing.T) {
	v, err := policy.NewVocabulary([]policy.Variable{{"a.flag", policy.KindFlag}, {"a.n", policy.KindNumber}, {"a.m", policy.KindNumber}, {"a.text", policy.KindText}})
	if err != nil {
		t.Fatal(err)
	}
	r, f := rand.New(rand.NewPCG(1, 2)), v.NewFacts()
	texts := []string{"[1].exists(a, .a.n == a)", "[1].exists(a, a.n == a)", "[1].exists(x, .x == 1)", "[].exists(a, a.n == 1)",
		"[[], [0]] == [[], ['']]", "0 in ['']", "[[], [0], ['']].all(x, 0 in x)", "(a.flag ? [] : [0]) == [false]", "[[]].all(x, x == [0] || x == [''])",
		"[[]].all(x, (false ? x : [0]) == (false ? x : ['']))", "[].all(x, x + 1 > 0 && x.contains('') && 1 in x)"}
	for range 600 {
		texts = append(texts, expandSymbol(r, 'F', 3))
	}
	numbers, compiled := []int64{0, 1, -1, 2, 1 << 32, math.MaxInt64, math.MinInt64}, 0
	for _, text := range texts {
		e, fault := v.Compile(text)
		if fault != nil {
			continue
		}
		compiled++
		checked, _ := v.Env().Compile(text) // it has just been
		program, err := v.Env().Program(checked)
		if err != nil {
			t.Fatal(err)
		}
		for i := range len(numbers) * len(numbers) {
			flag, n, m, word := r.IntN(2) == 0, numbers[i%len(numbers)], numbers[i/len(numbers)], "bab"[r.IntN(4):]
			f.SetFlag(0, flag)
			f.SetNumber(1, n)
			f.SetNumber(2, m)
			f.SetText(3, word)
			facts := map[string]any{"a.flag": flag, "a.n": n, "a.m": m, "a.text": word}
			want, _, err := program.Eval(facts)
			if got, code := e.Holds(f); got != (want == types.True) || (code != "") != (err != nil) {
				t.Errorf("%s with %v = %t, %q; want %v", text, facts, got, code, want)
				break
			}
		}
	}
	if compiled < len(texts)*3/4 {
		t.Errorf("%d of %d conditions compile; want most", compiled, len(texts))
	}
}

// The bound is on the estimate: what an evaluation costs must never be above it,
// even with the longest texts.
func TestEstimateBoundsTheCost(t *testing.T) {
	v, err := policy.NewVocabulary([]policy.Variable{{Name: "a.text", Kind: policy.KindText}, {Name: "b.text", Kind: policy.KindText}, {Name: "a.number", Kind: policy.KindNumber}})
	if err != nil {
		t.Fatal(err)
	}
	longest := strings.Repeat("x", policy.MaxTextBytes)
	f := map[string]any{"a.text": longest, "b.text": longest, "a.number": 0}
	for _, text := range []string{
		`a.text == b.text`,
		`a.text.contains("` + strings.Repeat("x", 50) + `y")`,
		`a.text.startsWith(b.text) && a.text.endsWith(b.text)`,
		`["a", b.text, a.text].exists(x, x == a.text && x.startsWith("xx"))`,
		`[1, 2, 3].all(x, [4, 5].all(y, x * y + a.number != 1))`,
		`b.text in ["a", "b", a.text]`,
		`a.number > 0 ? a.text == "x" : b.text != "x" && !(a.number == 3)`,
	} {
		e, fault := v.Compile(text)
		if fault != nil {
			t.Errorf("Compile(%s) = %v, %s", text, fault, fault.Detail)
			continue
		}
		parsed, issues := v.Env().Compile(text)
		if issues.Err() != nil {
			t.Fatal(issues.Err())
		}
		tracked, err := v.Env().Program(parsed, cel.CostTracking(nil))
		if err != nil {
			t.Fatal(err)
		}
		_, details, err := tracked.Eval(f)
		if err != nil {
			t.Fatal(err)
		}
		if cost := details.ActualCost(); cost == nil || *cost > e.MaxCost() {
			t.Errorf("%.60s costs %d; its bound is %d", text, *cost, e.MaxCost())
		}
	}
}
