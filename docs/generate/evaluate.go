package main

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"path"
	"strings"
)

// An evaluator computes constants from their source. Most are not exported, so this program cannot import
// them, and checking the types of their packages would take minutes.
type evaluator struct {
	root     string                                 // of the module
	packages map[string]map[string]declaredConstant // by folder and name
}

// A typedValue is the value of a constant, with the name of its type if it has one, such as "Time".
type typedValue struct {
	constant.Value
	typeName string
}

func newEvaluator(root string) *evaluator {
	return &evaluator{root: root, packages: map[string]map[string]declaredConstant{}}
}

func (e *evaluator) evaluateString(c declaredConstant) (string, error) {
	v, err := e.evaluateConstant(c)
	if err != nil {
		return "", err
	}
	if v.Kind() != constant.String {
		return "", fmt.Errorf("%s is no string", c)
	}
	return constant.StringVal(v.Value), nil
}

func (e *evaluator) evaluateConstant(c declaredConstant) (typedValue, error) {
	v, err := e.evaluateExpression(c, c.value)
	if err != nil {
		return v, fmt.Errorf("%s: %w", c, err)
	}
	if c.typ != nil {
		v.typeName = strings.TrimPrefix(types.ExprString(c.typ), "state.")
	}
	return v, nil
}

// evaluateExpression computes a part of the declaration of c.
func (e *evaluator) evaluateExpression(c declaredConstant, expr ast.Expr) (typedValue, error) {
	switch x := expr.(type) {
	case *ast.BasicLit:
		return typedValue{Value: constant.MakeFromLiteral(x.Value, x.Kind, 0)}, nil
	case *ast.ParenExpr:
		return e.evaluateExpression(c, x.X)
	case *ast.Ident:
		return e.evaluateName(path.Dir(c.path), x.Name)
	case *ast.SelectorExpr:
		for _, imported := range c.file.Imports {
			folder, ours := strings.CutPrefix(strings.Trim(imported.Path.Value, `"`), modulePrefix)
			if ours && path.Base(folder) == types.ExprString(x.X) {
				return e.evaluateName(folder, x.Sel.Name)
			}
		}
	case *ast.BinaryExpr:
		return e.evaluateBinary(c, x)
	case *ast.CallExpr:
		if types.ExprString(x.Fun) == "max" {
			return e.evaluateMax(c, x.Args)
		}
	}
	return typedValue{}, fmt.Errorf("cannot evaluate %s: use literals, operators and constants of this module", types.ExprString(expr))
}

func (e *evaluator) evaluateMax(c declaredConstant, args []ast.Expr) (greatest typedValue, _ error) {
	for i, arg := range args {
		v, err := e.evaluateExpression(c, arg)
		if err != nil {
			return v, err
		}
		if i == 0 || constant.Compare(v.Value, token.GTR, greatest.Value) {
			greatest = v
		}
	}
	return greatest, nil
}

func (e *evaluator) evaluateBinary(c declaredConstant, x *ast.BinaryExpr) (typedValue, error) {
	left, err := e.evaluateExpression(c, x.X)
	if err != nil {
		return left, err
	}
	right, err := e.evaluateExpression(c, x.Y)
	if err != nil {
		return right, err
	}
	if left.typeName == "" {
		left.typeName = right.typeName
	}
	switch {
	case x.Op == token.SHL || x.Op == token.SHR:
		bits, exact := constant.Uint64Val(constant.ToInt(right.Value))
		if !exact {
			return typedValue{}, fmt.Errorf("cannot shift by %s", right.Value)
		}
		left.Value = constant.Shift(left.Value, x.Op, uint(bits))
	case x.Op == token.QUO && left.Kind() == constant.Int && right.Kind() == constant.Int:
		left.Value = constant.BinaryOp(left.Value, token.QUO_ASSIGN, right.Value) // which means division of integers
	default:
		left.Value = constant.BinaryOp(left.Value, x.Op, right.Value)
	}
	return left, nil
}

func (e *evaluator) evaluateName(folder, name string) (typedValue, error) {
	if e.packages[folder] == nil {
		if err := e.addPackage(folder); err != nil {
			return typedValue{}, err
		}
	}
	c, ok := e.packages[folder][name]
	if !ok {
		return typedValue{}, fmt.Errorf("%s has no constant %s", folder, name)
	}
	return e.evaluateConstant(c)
}

func (e *evaluator) addPackage(folder string) error {
	files, err := parsePackage(e.root, folder)
	if err != nil {
		return err
	}
	e.packages[folder] = map[string]declaredConstant{}
	for _, file := range files {
		for _, c := range readConstants(file) {
			e.packages[folder][c.name] = c
		}
	}
	return nil
}
