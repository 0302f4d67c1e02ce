package policy

import (
	"slices"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/overloads"
)

// The library's estimate of an expression's cost is no bound on our evaluation. It charges a comparison
// for the length of the outer list only, although a macro's variable lets a short text build a list of
// lists with billions of items. And it charges nothing for literals, however often a macro repeats them.
//
// This file therefore bounds the evaluation in steps: one for each node that is evaluated, one for each
// pair of values that is compared, and more for long texts. Replicas decide by these numbers, so to
// change how they are counted needs a feature level.

// MaxExpressionSteps bounds one evaluation to some tens of microseconds.
//
// Limit (policies): A condition's worst-case evaluation steps. Each variable, literal, operator and compared list item
// takes one step per iteration of `all` or `exists`. Long strings take more.
// Beyond (refusal): The policy is rejected with the condition error `cost`. A condition stored by an earlier release
// can fail with `too_many_steps`.
const MaxExpressionSteps = 5_000

const (
	stepsPerUnit         = MaxExpressionSteps / MaxExpressionCost
	comparedBytesPerStep = 128
	searchedBytesPerStep = 16
	countlessSteps       = 1 << 30 // where counts stop, so that a product of two does not overflow
)

// countTextSteps returns the steps that a function spends on texts of these lengths, besides its own.
func countTextSteps(function string, left, right uint64) uint64 {
	switch function {
	case overloads.Contains:
		return left / searchedBytesPerStep
	case operators.Equals, overloads.StartsWith, overloads.EndsWith:
		return min(left, right) / comparedBytesPerStep
	}
	return 0
}

// extent bounds the size of a value.
type extent struct {
	bytes      uint64 // of a text
	items      uint64 // of a list
	comparison uint64 // the steps of comparing it with any other value
}

var scalarExtent = extent{comparison: 1}

func measureText(bytes uint64) extent {
	return extent{bytes: bytes, comparison: 1 + countTextSteps(operators.Equals, bytes, bytes)}
}

// join returns an extent that bounds both.
func (a extent) join(b extent) extent {
	return extent{bytes: max(a.bytes, b.bytes), items: max(a.items, b.items), comparison: max(a.comparison, b.comparison)}
}

// boundName is a macro's variable with the extent of all its values.
type boundName struct {
	name string
	extent
}

// boundSteps returns the most steps that a checked expression can take, and the extent of its result. It mirrors
// [translator.translateExpr], and visits each node once. The innermost name comes first.
func (v *Vocabulary) boundSteps(e ast.Expr, bound []boundName) (steps uint64, result extent) {
	switch e.Kind() {
	case ast.LiteralKind:
		text, _ := e.AsLiteral().Value().(string) // any other literal is compared as fast as an empty text
		return 1, measureText(uint64(len(text)))
	case ast.ListKind:
		steps, result, _ = v.boundList(e.AsList(), bound)
	case ast.CallKind:
		steps, result = v.boundCall(e.AsCall(), bound)
	case ast.ComprehensionKind:
		steps, result = v.boundMacro(e.AsComprehension(), bound), scalarExtent
	default:
		steps, result = 1, v.measureName(e, bound)
	}
	return min(steps, countlessSteps), result
}

func (v *Vocabulary) measureName(e ast.Expr, bound []boundName) extent {
	name, _ := dottedName(e)
	if i := slices.IndexFunc(bound, func(b boundName) bool { return b.name == name }); i >= 0 {
		return bound[i].extent
	}
	switch text := measureText(MaxTextBytes); v.variables[v.index[name]].Kind {
	case KindText:
		return text
	case KindTexts:
		return extent{items: maxListed, comparison: 1 + maxListed*text.comparison}
	}
	return scalarExtent
}

// boundList counts an item in full each time that it is listed, although the evaluation shares it.
func (v *Vocabulary) boundList(list ast.ListExpr, bound []boundName) (steps uint64, whole, anyItem extent) {
	steps, whole = 1, extent{items: uint64(list.Size()), comparison: 1}
	for _, e := range list.Elements() {
		itemSteps, item := v.boundSteps(e, bound)
		steps += itemSteps
		whole.comparison = min(whole.comparison+item.comparison, countlessSteps)
		anyItem = anyItem.join(item)
	}
	return steps, whole, anyItem
}

// boundMacro relies on [subsetChecker.checkMacro], which allows only literal lists.
func (v *Vocabulary) boundMacro(c ast.ComprehensionExpr, bound []boundName) uint64 {
	listSteps, list, item := v.boundList(c.IterRange().AsList(), bound)
	startSteps, _ := v.boundSteps(c.AccuInit(), bound)
	loopSteps, _ := v.boundSteps(c.LoopStep(), append([]boundName{{c.IterVar(), item}, {c.AccuVar(), scalarExtent}}, bound...))
	return 1 + listSteps + startSteps + list.items*loopSteps
}

func (v *Vocabulary) boundCall(c ast.CallExpr, bound []boundName) (uint64, extent) {
	var steps [3]uint64
	args := [3]extent{scalarExtent, scalarExtent, scalarExtent}
	for i, e := range listArguments(c) {
		steps[i], args[i] = v.boundSteps(e, bound)
	}
	all := 1 + steps[0] + steps[1]
	switch c.FunctionName() {
	case operators.Conditional:
		return 1 + steps[0] + max(steps[1], steps[2]), args[1].join(args[2])
	case operators.Equals, operators.NotEquals, operators.LogicalNot: // a negation compares with false
		return all + min(args[0].comparison, args[1].comparison), scalarExtent
	case operators.In:
		return all + min(args[1].items*args[0].comparison, args[1].comparison), scalarExtent
	}
	return all + countTextSteps(c.FunctionName(), args[0].bytes, args[1].bytes), scalarExtent
}
