package policy

import (
	"fmt"
	"strings"

	"cel.dev/cel-go/common/ast"
	"cel.dev/cel-go/common/operators"
	"cel.dev/cel-go/common/types"
)

// refuser walks a parsed expression and finds what has no place in one, with a
// code of its own for each; the types are checked after it.
type refuser struct {
	v     *Vocabulary
	tree  *ast.AST
	bound []string // names that the macros around bind
	uses  uint64   // a bit for each variable
}

func (r *refuser) fault(e ast.Expr, code, detail string) *ExpressionFault {
	at := r.tree.SourceInfo().GetStartLocation(e.ID())
	return &ExpressionFault{Code: code, Line: at.Line(), Column: at.Column() + 1, Detail: detail}
}

func (r *refuser) walk(e ast.Expr) *ExpressionFault {
	switch e.Kind() {
	case ast.LiteralKind:
		return r.literal(e)
	case ast.IdentKind, ast.SelectKind:
		return r.name(e)
	case ast.CallKind:
		return r.call(e)
	case ast.ListKind:
		return r.all(e.AsList().Elements())
	case ast.ComprehensionKind:
		return r.macro(e)
	}
	return r.fault(e, CodeMap, "maps and messages have no place here")
}

func (r *refuser) all(list []ast.Expr) *ExpressionFault {
	for _, e := range list {
		if f := r.walk(e); f != nil {
			return f
		}
	}
	return nil
}

func (r *refuser) literal(e ast.Expr) *ExpressionFault {
	switch e.AsLiteral().(type) {
	case types.String, types.Int, types.Bool:
		return nil
	}
	return r.fault(e, CodeLiteral, "only texts, whole numbers, true and false")
}

// name takes a bound name, or the two words of a variable.
func (r *refuser) name(e ast.Expr) *ExpressionFault {
	name, plain := dotted(e)
	if !plain {
		return r.fault(e, CodeName, "nothing here has fields")
	}
	for _, b := range r.bound {
		if b == name {
			return nil
		}
	}
	i, known := r.v.index[name]
	if !known {
		return r.fault(e, CodeName, name+" is not in the vocabulary")
	}
	r.uses |= 1 << i
	return nil
}

// dotted is the name that selections from an identifier spell.
func dotted(e ast.Expr) (name string, plain bool) {
	if e.Kind() == ast.IdentKind {
		return strings.TrimPrefix(e.AsIdent(), "."), true
	}
	if e.Kind() != ast.SelectKind || e.AsSelect().IsTestOnly() {
		return "", false
	}
	before, plain := dotted(e.AsSelect().Operand())
	return before + "." + e.AsSelect().FieldName(), plain
}

func (r *refuser) call(e ast.Expr) *ExpressionFault {
	c := e.AsCall()
	known := false
	for _, f := range allowed {
		known = known || f.name == c.FunctionName()
	}
	if !known {
		return r.fault(e, CodeFunction, c.FunctionName()+" has no place here")
	}
	if c.IsMemberFunction() {
		if f := r.walk(c.Target()); f != nil {
			return f
		}
	}
	return r.all(c.Args())
}

// macro takes what exists and all have become: a fold over a list that stands in
// the expression.
func (r *refuser) macro(e ast.Expr) *ExpressionFault {
	c := e.AsComprehension()
	if c.IterRange().Kind() != ast.ListKind {
		return r.fault(e, CodeType, operators.Exists+" and "+operators.All+" take a list that stands in the expression")
	}
	if f := r.walk(c.IterRange()); f != nil {
		return f
	}
	bound := r.bound
	r.bound = append(r.bound[:len(bound):len(bound)], c.IterVar(), c.AccuVar())
	f := r.all([]ast.Expr{c.LoopCondition(), c.LoopStep(), c.Result(), c.AccuInit()})
	r.bound = bound
	return f
}

// Codes of what is wrong with an expression. They are part of what users and
// other programs see and don't change with the library.
const (
	CodeTooLong  = "too_long" // above [MaxExpressionBytes]
	CodeSyntax   = "syntax"
	CodeName     = "name"     // a variable that the vocabulary doesn't have
	CodeFunction = "function" // a function or macro that expressions don't have
	CodeLiteral  = "literal"  // a fraction, an unsigned number, bytes or null
	CodeMap      = "map"      // a map or a message
	CodeType     = "type"     // an operator on what it doesn't take
	CodeNotBool  = "not_bool" // the expression is not a condition
	CodeCost     = "cost"     // may cost more than [MaxExpressionCost]
)

// Codes of what is wrong with an evaluation.
const (
	CodeOverflow    = "overflow"      // a number is beyond 64 bits: nothing else can go wrong
	CodeTextTooLong = "text_too_long" // a fact is above [MaxTextBytes]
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
