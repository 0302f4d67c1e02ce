package policy

import (
	"fmt"
	"math"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/cost"
	"cel.dev/cel-go/common/env"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"

	"anabranch.dev/internal/lib/feature"
)

// Expression is a compiled condition. The CEL library parses and type-checks it,
// expression_validate.go restricts it, and expression_eval.go evaluates it.
//
// It gives the same result on every replica: it has only strings, integers, booleans, literal
// lists and a closed set of functions. Without floats, maps, time, regular expressions and
// conversions, neither the machine nor the library's version can matter; golden files pin the
// results. Its steps are bounded at compile time, because lists and texts are limited; see expression_steps.go.
//
// A failed evaluation returns a code of this package, never the library's words, and the
// caller decides what it means. An Expression and its [Facts] are for one goroutine.
type Expression struct {
	evaluate evaluator
	uses     uint64 // a bit for each variable
	cost     uint64 // as the library estimates it
	steps    uint64 // at most
	meter    *meter // nil unless steps is above [MaxExpressionSteps]
}

// Bounds of an expression.
const (
	// Limit (policies): The text of a condition.
	// Beyond (refusal): The policy is rejected with the condition error `too_long`.
	MaxExpressionBytes = 1_000
	// Limit (policies): A condition's estimated evaluation cost. A variable, a comparison or ten bytes of text cost
	// about 1.
	// Beyond (refusal): The policy is rejected with the condition error `cost`.
	MaxExpressionCost = 1_000
	maxDepth          = 32
)

// Compile compiles a condition, or says what is wrong with it. It accepts one that could take too many steps,
// which may be stored; [checker.checkCondition] keeps new ones out.
func (v *Vocabulary) Compile(text string) (*Expression, *ExpressionFault) {
	if len(text) > MaxExpressionBytes {
		return nil, &ExpressionFault{Code: CodeTooLong, Detail: "the condition is too long; shorten it"}
	}
	parsed, issues := v.env.Parse(text)
	if f := firstFault(issues, CodeSyntax); f != nil {
		return nil, f
	}
	r := &subsetChecker{v: v, tree: parsed.NativeRep()}
	if f := r.checkExpr(r.tree.Expr()); f != nil {
		return nil, f
	}
	checked, issues := v.env.Check(parsed)
	if f := firstFault(issues, CodeType); f != nil {
		return nil, f
	}
	if !checked.OutputType().IsExactType(cel.BoolType) {
		return nil, &ExpressionFault{Code: CodeNotBool, Line: 1, Column: 1,
			Detail: "the condition must be true or false, but has the type " + checked.OutputType().String()}
	}
	estimate, err := v.env.EstimateCost(checked, sizeEstimator{})
	if err != nil || estimate.Max > MaxExpressionCost {
		return nil, &ExpressionFault{Code: CodeCost, Line: 1, Column: 1,
			Detail: "the condition's estimated cost is too high; simplify it"}
	}
	root, e := checked.NativeRep().Expr(), &Expression{uses: r.uses, cost: estimate.Max}
	e.steps, _ = v.boundSteps(root, nil)
	if e.steps > MaxExpressionSteps {
		e.meter = newMeter()
	}
	e.evaluate = translator{index: v.index, meter: e.meter}.translateExpr(root, nil)
	return e, nil
}

// firstFault converts the library's first issue, if any.
func firstFault(issues *cel.Issues, code string) *ExpressionFault {
	if issues.Err() == nil {
		return nil
	}
	f := &ExpressionFault{Code: code, Detail: issues.Err().Error()}
	if list := issues.Errors(); len(list) > 0 {
		f.Detail = list[0].Message
		if at := list[0].Location; at.Line() > 0 {
			f.Line, f.Column = at.Line(), max(at.Column(), 0)+1
		}
	}
	return f
}

// UsesVariable reports whether the expression reads a variable.
func (e *Expression) UsesVariable(variable int) bool { return e.uses>>variable&1 != 0 }

// MaxCost is the library's estimate of one evaluation; see [MaxExpressionCost].
func (e *Expression) MaxCost() uint64 { return e.cost }

// Holds evaluates the condition. A non-empty code means that the evaluation failed, which is counted in the metrics.
func (e *Expression) Holds(f *Facts) (holds bool, code string) {
	if f.tooLong&e.uses != 0 {
		return false, f.countFailure(CodeTextTooLong)
	}
	if e.meter != nil {
		e.meter.steps, e.meter.limit = 0, math.MaxUint64
		if f.level >= feature.MeteredConditions {
			e.meter.limit = MaxExpressionSteps
		}
	}
	result, ok := e.evaluate(f)
	switch {
	case e.meter != nil && e.meter.isExhausted():
		return false, f.countFailure(CodeTooManySteps)
	case !ok:
		return false, f.countFailure(CodeOverflow)
	}
	return result.n != 0, ""
}

// Kind is the type of a variable.
type Kind uint8

// The kinds.
const (
	KindText Kind = iota
	KindNumber
	KindFlag
	KindTexts // a list of at most [maxListed]
)

// Limit (policies): Entries in a list that a segment condition reads, such as a customer's purchased categories.
// Beyond (forgets condition_lists): The lowest-ranked or oldest entries are omitted.
const maxListed = max(MaxTraits, maxEntitled)

func (k Kind) String() string { return [...]string{"text", "number", "flag", "texts"}[k] }

// Variable is a named input of expressions.
type Variable struct {
	Name string // two words with a dot between
	Kind Kind
}

// MaxTextBytes bounds a fact that is a text; see [CodeTextTooLong].
//
// Limit (policies): A string that a condition reads.
// Beyond (forgets failed_conditions): The condition fails with `text_too_long`, which counts as true in the allocation policy and as false in others.
// The metric counts conditions that fail for any reason.
const MaxTextBytes = 1 << 10

// Vocabulary is the set of variables and functions that expressions may use.
type Vocabulary struct {
	variables []Variable
	index     map[string]int
	env       *cel.Env
}

// NewVocabulary makes a vocabulary. The order of variables is that of [Facts].
func NewVocabulary(variables []Variable) (*Vocabulary, error) {
	if len(variables) > 64 {
		return nil, fmt.Errorf("vocabulary: %d variables, at most 64", len(variables))
	}
	v := &Vocabulary{variables: variables, index: make(map[string]int, len(variables))}
	options := []cel.EnvOption{
		cel.StdLib(cel.StdLibSubset(librarySubset())),
		cel.ParserRecursionLimit(maxDepth),
		cel.ParserExpressionSizeLimit(MaxExpressionBytes),
		cel.ASTValidators(cel.ValidateHomogeneousAggregateLiterals()),
	}
	types := [...]*cel.Type{KindText: cel.StringType, KindNumber: cel.IntType, KindFlag: cel.BoolType, KindTexts: cel.ListType(cel.StringType)}
	for i, x := range variables {
		v.index[x.Name] = i
		options = append(options, cel.Variable(x.Name, types[x.Kind]))
	}
	var err error
	if v.env, err = cel.NewCustomEnv(options...); err != nil {
		return nil, fmt.Errorf("vocabulary: %w", err)
	}
	return v, nil
}

// Env returns the library's environment, in which its own interpreter can check the results of ours.
func (v *Vocabulary) Env() *cel.Env { return v.env }

// allowedFunctions lists the functions of expressions. Nil overloads allow all.
var allowedFunctions = []struct {
	name      string
	overloads []string
}{
	{operators.LogicalAnd, nil},
	{operators.LogicalOr, nil},
	{operators.LogicalNot, nil},
	{operators.Conditional, nil},
	{operators.Equals, nil},
	{operators.NotEquals, nil},
	{operators.In, []string{overloads.InList}},
	{operators.NotStrictlyFalse, nil},
	{operators.Less, []string{overloads.LessInt64}},
	{operators.LessEquals, []string{overloads.LessEqualsInt64}},
	{operators.Greater, []string{overloads.GreaterInt64}},
	{operators.GreaterEquals, []string{overloads.GreaterEqualsInt64}},
	{operators.Add, []string{overloads.AddInt64}},
	{operators.Subtract, []string{overloads.SubtractInt64}},
	{operators.Multiply, []string{overloads.MultiplyInt64}},
	{operators.Negate, []string{overloads.NegateInt64}},
	{overloads.StartsWith, []string{overloads.StartsWithString}},
	{overloads.EndsWith, []string{overloads.EndsWithString}},
	{overloads.Contains, []string{overloads.ContainsString}},
}

// librarySubset is the part of CEL's standard library that expressions may use.
func librarySubset() *env.LibrarySubset {
	s := &env.LibrarySubset{IncludeMacros: []string{operators.Exists, operators.All}}
	for _, f := range allowedFunctions {
		fn := &env.Function{Name: f.name}
		for _, id := range f.overloads {
			fn.Overloads = append(fn.Overloads, &env.Overload{ID: id})
		}
		s.IncludeFunctions = append(s.IncludeFunctions, fn)
	}
	return s
}

// sizeEstimator tells the library that no text is longer than [MaxTextBytes], and no list than [maxListed].
type sizeEstimator struct{}

// EstimateSize implements cost.Estimator.
func (sizeEstimator) EstimateSize(node cost.AstNode) *cost.SizeEstimate {
	if node.Expr() == nil { // an item of a list variable
		return &cost.SizeEstimate{Min: 0, Max: MaxTextBytes}
	}
	if k := node.Expr().Kind(); k != ast.IdentKind && k != ast.SelectKind {
		return nil
	}
	if node.Type().Kind() == cel.ListKind {
		return &cost.SizeEstimate{Min: 0, Max: maxListed}
	}
	return &cost.SizeEstimate{Min: 0, Max: MaxTextBytes}
}

// EstimateCallCost implements cost.Estimator.
func (sizeEstimator) EstimateCallCost(string, string, *cost.AstNode, []cost.AstNode) *cost.CallEstimate {
	return nil
}
