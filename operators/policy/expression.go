package policy

import (
	"fmt"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/cost"
	"cel.dev/cel-go/common/env"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
)

// Kind is the type of a variable.
type Kind uint8

// The kinds.
const (
	KindText Kind = iota
	KindNumber
	KindFlag
)

func (k Kind) String() string { return [...]string{"text", "number", "flag"}[k] }

// Variable is one fact that expressions may ask for.
type Variable struct {
	Name string // two words with a dot between
	Kind Kind
}

// MaxTextBytes bounds a fact that is a text; see [CodeTextTooLong].
const MaxTextBytes = 1 << 10

// Vocabulary is what expressions may speak of: variables, by position, and the
// functions of this package.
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
		cel.StdLib(cel.StdLibSubset(subset())),
		cel.ParserRecursionLimit(maxDepth),
		cel.ParserExpressionSizeLimit(MaxExpressionBytes),
		cel.ASTValidators(cel.ValidateHomogeneousAggregateLiterals()),
	}
	types := [...]*cel.Type{KindText: cel.StringType, KindNumber: cel.IntType, KindFlag: cel.BoolType}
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

// allowed are the functions of expressions and their overloads; none: all that
// the types of this package have.
var allowed = []struct {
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

// subset is the part of CEL's standard library that expressions may use.
func subset() *env.LibrarySubset {
	s := &env.LibrarySubset{IncludeMacros: []string{operators.Exists, operators.All}}
	for _, f := range allowed {
		fn := &env.Function{Name: f.name}
		for _, id := range f.overloads {
			fn.Overloads = append(fn.Overloads, &env.Overload{ID: id})
		}
		s.IncludeFunctions = append(s.IncludeFunctions, fn)
	}
	return s
}

// Bounds of an expression.
const (
	MaxExpressionBytes = 1_000
	MaxExpressionCost  = 1_000 // in CEL's unit: about one for a variable, a comparison or ten bytes of text
	maxDepth           = 32
)

// Expression is a compiled condition.
//
// An [Expression] is compiled once and gives the same answer on every replica, for the
// same facts: it knows texts, whole numbers and truth values, lists of them that stand
// in the expression, and a closed set of functions. There are no fractions, no maps, no
// clock, no time zones, no regular expressions and no conversions, so that neither the
// machine nor a newer library decides. What an evaluation may cost is bounded when it is
// compiled: lists stand in the expression, and a text longer than its [Variable] says is
// a fault, not work.
//
// It never guesses: what can't be worked out is named by a code of this package, never
// by the library's words, and the caller decides what then holds. The testdata of this
// package are expressions with their results, so that an upgrade of the library can't
// change one unseen.
//
// An Expression and its [Facts] belong to one goroutine. Start at [Vocabulary.Compile]
// and [Expression.Holds]; what is refused is in expression_validate.go. The library parses and
// checks; expression_eval.go evaluates.
type Expression struct {
	evaluate evaluator
	uses     uint64 // a bit for each variable
	cost     uint64
}

// Compile compiles a condition, or says what is wrong with it.
func (v *Vocabulary) Compile(text string) (*Expression, *ExpressionFault) {
	if len(text) > MaxExpressionBytes {
		return nil, &ExpressionFault{Code: CodeTooLong, Detail: "longer than a rule may be"}
	}
	parsed, issues := v.env.Parse(text)
	if f := first(issues, CodeSyntax); f != nil {
		return nil, f
	}
	r := &refuser{v: v, tree: parsed.NativeRep()}
	if f := r.walk(r.tree.Expr()); f != nil {
		return nil, f
	}
	checked, issues := v.env.Check(parsed)
	if f := first(issues, CodeType); f != nil {
		return nil, f
	}
	if !checked.OutputType().IsExactType(cel.BoolType) {
		return nil, &ExpressionFault{Code: CodeNotBool, Line: 1, Column: 1, Detail: "is of type " + checked.OutputType().String()}
	}
	estimate, err := v.env.EstimateCost(checked, sizes{})
	if err != nil || estimate.Max > MaxExpressionCost {
		return nil, &ExpressionFault{Code: CodeCost, Line: 1, Column: 1, Detail: "may cost more than a rule may"}
	}
	return &Expression{evaluate: v.translate(checked.NativeRep().Expr(), nil), uses: r.uses, cost: estimate.Max}, nil
}

// first is the first of the library's issues under a code of ours, or nil.
func first(issues *cel.Issues, code string) *ExpressionFault {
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

// Uses says whether the expression asks for a variable, by its position.
func (e *Expression) Uses(variable int) bool { return e.uses>>variable&1 != 0 }

// Cost is the most that an evaluation may cost; see [MaxExpressionCost].
func (e *Expression) Cost() uint64 { return e.cost }

// sizes tells the library that no text is longer than [MaxTextBytes].
type sizes struct{}

// EstimateSize implements cost.Estimator.
func (sizes) EstimateSize(node cost.AstNode) *cost.SizeEstimate {
	if k := node.Expr().Kind(); k != ast.IdentKind && k != ast.SelectKind {
		return nil
	}
	return &cost.SizeEstimate{Min: 0, Max: MaxTextBytes}
}

// EstimateCallCost implements cost.Estimator.
func (sizes) EstimateCallCost(string, string, *cost.AstNode, []cost.AstNode) *cost.CallEstimate {
	return nil
}

// Facts are the values of a vocabulary's variables, by position: at first empty
// texts, zeroes and false.
type Facts struct {
	values  []operand
	tooLong uint64 // a bit for each variable
}

// NewFacts makes facts to be filled in, and used again.
func (v *Vocabulary) NewFacts() *Facts { return &Facts{values: make([]operand, len(v.variables))} }

// SetText sets a text.
func (f *Facts) SetText(variable int, text string) {
	f.values[variable].text = text
	if f.tooLong &^= 1 << variable; len(text) > MaxTextBytes {
		f.tooLong |= 1 << variable
	}
}

// SetNumber sets a whole number.
func (f *Facts) SetNumber(variable int, n int64) { f.values[variable].n = n }

// SetFlag sets a truth value.
func (f *Facts) SetFlag(variable int, set bool) { f.values[variable].n = flagOf(set).n }

// Holds says whether the condition holds for facts of its vocabulary. A code
// other than "" says that it could not be worked out.
func (e *Expression) Holds(f *Facts) (holds bool, code string) {
	if f.tooLong&e.uses != 0 {
		return false, CodeTextTooLong
	}
	result, ok := e.evaluate(f)
	if !ok {
		return false, CodeOverflow
	}
	return result.n != 0, ""
}
