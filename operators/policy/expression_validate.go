package policy

import (
	"fmt"
	"slices"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// subsetChecker walks a parsed expression, before the type check, and refuses what is outside
// the allowed subset of CEL. It also records which variables are used.
type subsetChecker struct {
	v     *Vocabulary
	tree  *ast.AST
	bound []string // variables of the enclosing macros
	uses  uint64   // a bit for each variable
}

func (r *subsetChecker) faultAt(e ast.Expr, code, detail string) *ExpressionFault {
	at := r.tree.SourceInfo().GetStartLocation(e.ID())
	return &ExpressionFault{Code: code, Line: at.Line(), Column: at.Column() + 1, Detail: detail}
}

func (r *subsetChecker) checkExpr(e ast.Expr) *ExpressionFault {
	switch e.Kind() {
	case ast.LiteralKind:
		return r.checkLiteral(e)
	case ast.IdentKind, ast.SelectKind:
		return r.checkName(e)
	case ast.CallKind:
		return r.checkCall(e)
	case ast.ListKind:
		return r.checkAll(e.AsList().Elements())
	case ast.ComprehensionKind:
		return r.checkMacro(e)
	}
	return r.faultAt(e, CodeMap, "maps and messages are not supported in conditions")
}

func (r *subsetChecker) checkAll(list []ast.Expr) *ExpressionFault {
	for _, e := range list {
		if f := r.checkExpr(e); f != nil {
			return f
		}
	}
	return nil
}

func (r *subsetChecker) checkLiteral(e ast.Expr) *ExpressionFault {
	switch e.AsLiteral().(type) {
	case types.String, types.Int, types.Bool:
		return nil
	}
	return r.faultAt(e, CodeLiteral, "a literal must be a string, an integer, true or false")
}

// checkName accepts a macro's variable or one of the vocabulary.
func (r *subsetChecker) checkName(e ast.Expr) *ExpressionFault {
	name, plain := dottedName(e)
	if !plain {
		return r.faultAt(e, CodeName, "this value has no fields")
	}
	if slices.Contains(r.bound, name) {
		return nil
	}
	i, known := r.v.index[name]
	if !known {
		return r.faultAt(e, CodeName, name+" is not a known variable")
	}
	r.uses |= 1 << i
	return nil
}

// dottedName returns the name that a chain of selections spells, such as order.channel.
func dottedName(e ast.Expr) (name string, plain bool) {
	if e.Kind() == ast.IdentKind {
		return strings.TrimPrefix(e.AsIdent(), "."), true
	}
	if e.Kind() != ast.SelectKind || e.AsSelect().IsTestOnly() {
		return "", false
	}
	before, plain := dottedName(e.AsSelect().Operand())
	return before + "." + e.AsSelect().FieldName(), plain
}

func (r *subsetChecker) checkCall(e ast.Expr) *ExpressionFault {
	c := e.AsCall()
	known := false
	for _, f := range allowedFunctions {
		known = known || f.name == c.FunctionName()
	}
	if !known {
		return r.faultAt(e, CodeFunction, c.FunctionName()+" is not supported in conditions")
	}
	if c.IsMemberFunction() {
		if f := r.checkExpr(c.Target()); f != nil {
			return f
		}
	}
	return r.checkAll(c.Args())
}

// checkMacro accepts exists and all, which the parser has expanded to folds, over literal
// lists.
func (r *subsetChecker) checkMacro(e ast.Expr) *ExpressionFault {
	c := e.AsComprehension()
	if c.IterRange().Kind() != ast.ListKind {
		return r.faultAt(e, CodeType, operators.Exists+" and "+operators.All+" require a list literal, such as [1, 2]")
	}
	if f := r.checkExpr(c.IterRange()); f != nil {
		return f
	}
	bound := r.bound
	r.bound = append(slices.Clip(bound), c.IterVar(), c.AccuVar())
	f := r.checkAll([]ast.Expr{c.LoopCondition(), c.LoopStep(), c.Result(), c.AccuInit()})
	r.bound = bound
	return f
}

// Codes of compile faults. They are public and do not change with the library.
const (
	// Invalid condition: The condition is longer than 1,000 bytes.
	CodeTooLong = "too_long"
	// Invalid condition: The text is not an expression.
	CodeSyntax = "syntax"
	// Invalid condition: No variable has this name.
	CodeName = "name"
	// Invalid condition: Conditions have no function or macro of this name.
	CodeFunction = "function"
	// Invalid condition: The condition has a fraction, an unsigned number, bytes or null, which are not allowed.
	CodeLiteral = "literal"
	// Invalid condition: The condition has a map or a message, which are not allowed.
	CodeMap = "map"
	// Invalid condition: An operand has the wrong type.
	CodeType = "type"
	// Invalid condition: The result is not true or false.
	CodeNotBool = "not_bool"
	// Invalid condition: The condition is too expensive: its estimated cost is above 1,000 units, it could take more
	// than 5,000 steps, or it nests more than 8 lists. A variable, a comparison or ten bytes of text cost about one
	// unit.
	CodeCost = "cost"
)

// Codes of failed evaluations.
const (
	// Failed condition: A number does not fit in 64 bits.
	CodeOverflow = "overflow"
	// Failed condition: A string that the condition reads is longer than 1,024 bytes.
	CodeTextTooLong = "text_too_long"
	// Failed condition: The condition took more than 5,000 steps. It was published under an earlier release, which did
	// not check this limit.
	CodeTooManySteps = "too_many_steps"
)

// ExpressionFault says what is wrong with an expression, and where. Code, line and column
// are the same on every replica; Detail is the library's words, for people only.
type ExpressionFault struct {
	Code         string
	Line, Column int // from 1
	Detail       string
}

// Error implements error, without the detail.
func (f *ExpressionFault) Error() string {
	if f.Line == 0 {
		return f.Code
	}
	return fmt.Sprintf("%s at %d:%d", f.Code, f.Line, f.Column)
}
