package policy

import (
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
)

// maxNestingLists bounds the work of compiling. The library takes seconds for types that are hundreds of lists deep, and
// macros build those from a short text, past the parser's own limit.
//
// Limit (policies): Lists in a condition that contain a list, a `?:` or a loop variable of `all` or `exists`. Lists
// that `all` and `exists` iterate over do not count.
// Beyond (refusal): The policy is rejected with the condition error `cost`.
const maxNestingLists = 8

// nestsTooManyLists needs no type check, and leaves faults of syntax to [Vocabulary.Compile].
func (v *Vocabulary) nestsTooManyLists(text string) bool {
	if len(text) > MaxExpressionBytes || strings.Count(text, "[") <= maxNestingLists {
		return false
	}
	parsed, issues := v.env.Parse(text)
	if issues.Err() != nil {
		return false
	}
	nesting := 0
	ast.PostOrderVisit(parsed.NativeRep().Expr(), ast.NewExprVisitor(func(e ast.Expr) {
		switch {
		case isNestingList(e):
			nesting++
		case e.Kind() == ast.ComprehensionKind && isNestingList(e.AsComprehension().IterRange()):
			nesting-- // the macro takes this list apart again
		}
	}))
	return nesting > maxNestingLists
}

// isNestingList reports whether a node is a list that may make a deep type deeper. The vocabulary's names have a dot,
// so a plain one is a macro's variable.
func isNestingList(e ast.Expr) bool {
	return e.Kind() == ast.ListKind && slices.ContainsFunc(e.AsList().Elements(), func(item ast.Expr) bool {
		return item.Kind() == ast.ListKind || item.Kind() == ast.IdentKind || item.Kind() == ast.CallKind && item.AsCall().FunctionName() == operators.Conditional
	})
}
