package policy

import (
	"math"
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
)

// evaluator computes one node of a checked [Expression]. It fails only on integer overflow, or if its [meter] is exhausted.
type evaluator func(*Facts) (result operand, ok bool)

// operand is a text, a number, a truth value (0 or 1) or a list; the type check knows which.
type operand struct {
	text string
	n    int64
	list *[]operand
}

func flagOf(set bool) operand {
	if set {
		return operand{n: 1}
	}
	return operand{}
}

func (a operand) equals(b operand) bool {
	if a.list != nil && b.list != nil {
		return slices.EqualFunc(*a.list, *b.list, operand.equals)
	}
	return a == b
}

// binding is a macro's variable with its current value.
type binding struct {
	name  string
	value operand
	ok    bool
}

// translator turns a checked expression into closures. Without a meter they allocate nothing.
type translator struct {
	index map[string]int // of the vocabulary
	meter *meter         // may be nil
}

// translateExpr translates a node and all below it. The innermost binding comes first.
func (t translator) translateExpr(e ast.Expr, bound []*binding) evaluator {
	evaluate := t.translateNode(e, bound)
	if t.meter != nil {
		return t.meter.meterNode(evaluate)
	}
	return evaluate
}

func (t translator) translateNode(e ast.Expr, bound []*binding) evaluator {
	switch e.Kind() {
	case ast.LiteralKind:
		var x operand
		switch literal := e.AsLiteral().Value().(type) {
		case string:
			x.text = literal
		case int64:
			x.n = literal
		case bool:
			x = flagOf(literal)
		}
		return func(*Facts) (operand, bool) { return x, true }
	case ast.ListKind:
		items := t.translateAll(e.AsList().Elements(), bound)
		list := make([]operand, len(items))
		return func(f *Facts) (_ operand, ok bool) {
			for i, item := range items {
				if list[i], ok = item(f); !ok {
					return operand{}, false
				}
			}
			return operand{list: &list}, true
		}
	case ast.CallKind:
		return t.translateCall(e.AsCall().FunctionName(), t.translateAll(listArguments(e.AsCall()), bound))
	case ast.ComprehensionKind:
		return t.translateMacro(e.AsComprehension(), bound)
	}
	name, _ := dottedName(e)
	for _, b := range bound {
		if b.name == name {
			return func(*Facts) (operand, bool) { return b.value, b.ok }
		}
	}
	i := t.index[name]
	return func(f *Facts) (operand, bool) { return f.values[i], true }
}

// listArguments returns a call's arguments, after its target if it has one.
func listArguments(c ast.CallExpr) []ast.Expr {
	if c.IsMemberFunction() {
		return append([]ast.Expr{c.Target()}, c.Args()...)
	}
	return c.Args()
}

func (t translator) translateAll(list []ast.Expr, bound []*binding) (all []evaluator) {
	for _, e := range list {
		all = append(all, t.translateExpr(e, bound))
	}
	return all
}

// translateMacro folds a list for exists or all. Their steps leave a decided result as it is,
// so the loop needs no condition.
func (t translator) translateMacro(c ast.ComprehensionExpr, bound []*binding) evaluator {
	item, result := &binding{name: c.IterVar(), ok: true}, &binding{name: c.AccuVar()}
	items, start := t.translateExpr(c.IterRange(), bound), t.translateExpr(c.AccuInit(), bound)
	step := t.translateExpr(c.LoopStep(), append([]*binding{item, result}, bound...))
	return func(f *Facts) (operand, bool) {
		all, ok := items(f)
		if !ok {
			return operand{}, false
		}
		result.value, result.ok = start(f)
		for _, item.value = range *all.list {
			result.value, result.ok = step(f)
		}
		return result.value, result.ok
	}
}

func (t translator) translateCall(function string, args []evaluator) evaluator {
	zero := func(*Facts) (operand, bool) { return operand{}, true }
	switch function {
	case operators.LogicalNot:
		return t.translateCall(operators.Equals, []evaluator{zero, args[0]})
	case operators.Negate:
		return t.translateCall(operators.Subtract, []evaluator{zero, args[0]})
	case operators.Conditional:
		return func(f *Facts) (operand, bool) {
			if condition, ok := args[0](f); ok {
				return args[2-condition.n](f)
			}
			return operand{}, false
		}
	case operators.LogicalAnd, operators.LogicalOr: // either side decides, even if the other fails
		decisive := flagOf(function == operators.LogicalOr).n
		return func(f *Facts) (operand, bool) {
			a, okA := args[0](f)
			if okA && a.n == decisive {
				return a, true
			}
			b, okB := args[1](f)
			return b, okB && (okA || b.n == decisive)
		}
	}
	apply, left, right := binaryFunctions[function], args[0], args[1]
	if t.meter != nil {
		apply = t.meter.meterFunction(function)
	}
	return func(f *Facts) (operand, bool) {
		a, okA := left(f)
		if b, okB := right(f); okA && okB {
			return apply(a, b)
		}
		return operand{}, false
	}
}

type binaryFunction func(a, b operand) (result operand, ok bool)

var binaryFunctions = map[string]binaryFunction{
	operators.Equals:        func(a, b operand) (operand, bool) { return flagOf(a.equals(b)), true },
	operators.NotEquals:     func(a, b operand) (operand, bool) { return flagOf(!a.equals(b)), true },
	operators.In:            func(a, b operand) (operand, bool) { return flagOf(slices.ContainsFunc(*b.list, a.equals)), true },
	operators.Less:          func(a, b operand) (operand, bool) { return flagOf(a.n < b.n), true },
	operators.LessEquals:    func(a, b operand) (operand, bool) { return flagOf(a.n <= b.n), true },
	operators.Greater:       func(a, b operand) (operand, bool) { return flagOf(a.n > b.n), true },
	operators.GreaterEquals: func(a, b operand) (operand, bool) { return flagOf(a.n >= b.n), true },
	overloads.StartsWith:    func(a, b operand) (operand, bool) { return flagOf(strings.HasPrefix(a.text, b.text)), true },
	overloads.EndsWith:      func(a, b operand) (operand, bool) { return flagOf(strings.HasSuffix(a.text, b.text)), true },
	overloads.Contains:      func(a, b operand) (operand, bool) { return flagOf(strings.Contains(a.text, b.text)), true },
	operators.Add:           func(a, b operand) (operand, bool) { return operand{n: a.n + b.n}, (a.n+b.n > a.n) == (b.n > 0) },
	operators.Subtract:      func(a, b operand) (operand, bool) { return operand{n: a.n - b.n}, (a.n-b.n < a.n) == (b.n > 0) },
	operators.Multiply: func(a, b operand) (operand, bool) {
		return operand{n: a.n * b.n}, b.n == 0 || a.n*b.n/b.n == a.n && (a.n != math.MinInt64 || b.n != -1)
	},
}
