package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"strconv"
	"strings"

	"anabranch.dev/state"
)

// field is the code for one tagged field, in each branch of a Visit method.
type field struct {
	condition string // on the feature level; "" if there is none
	isSet     string // of a rare field: an expression that says whether it or a later one is not zero
	visit     string // a statement
	write     string // a call in a chain on a codec.FieldWriter
	read      string // the same on a codec.FieldReader; "" where decoding uses visit
	// The field's bound is the sum of a constant, a term, and what a call on a state.SizeBound adds.
	bytes           int
	length, measure string
}

// scalars maps a Go type to the visitor's method for it.
var scalars = map[string]string{
	"string": "String", "int64": "Int", "uint64": "Uint", "bool": "Bool",
	"Time": "Time", "Decimal": "Decimal", "state.Time": "Time", "state.Decimal": "Decimal",
}

func (g *generator) parseFields(st *ast.StructType) (fields []field, err error) {
	for _, f := range st.Fields.List {
		tag := fieldTag(f, "v")
		if tag == "" {
			continue
		}
		if len(f.Names) != 1 {
			return nil, fmt.Errorf("field tagged %q: want exactly one name", tag)
		}
		next, err := g.describeField(strconv.Quote(tag), "x."+f.Names[0].Name, f.Type)
		if err != nil {
			return nil, fmt.Errorf("field %s: %w", f.Names[0].Name, err)
		}
		var conditions []string
		if since := fieldTag(f, "since"); since != "" {
			conditions = append(conditions, "v.Level() >= "+since)
		}
		if until := fieldTag(f, "until"); until != "" {
			conditions = append(conditions, "v.Level() < "+until)
		}
		next.condition = strings.Join(conditions, " && ")
		if fieldTag(f, "rare") != "" {
			if next.isSet = describeIsSet("x."+f.Names[0].Name, f.Type); next.isSet == "" || fieldTag(f, "rare") != "true" {
				return nil, fmt.Errorf(`field %s: want rare:"true", on a number, string, bool, list or pointer`, f.Names[0].Name)
			}
		} else if len(fields) > 0 && fields[len(fields)-1].isSet != "" {
			return nil, fmt.Errorf("field %s: it follows a rare field, so it must be rare too", f.Names[0].Name)
		}
		fields = append(fields, next)
	}
	for i := len(fields) - 2; i >= 0 && fields[i].isSet != ""; i-- {
		fields[i].isSet += " || " + fields[i+1].isSet
	}
	return fields, nil
}

// describeIsSet returns an expression that says whether x is not zero, or "" if its type has none.
func describeIsSet(x string, t ast.Expr) string {
	switch t.(type) {
	case *ast.StarExpr:
		return x + " != nil"
	case *ast.ArrayType:
		return "len(" + x + ") > 0"
	}
	switch scalars[types.ExprString(t)] {
	case "":
		return ""
	case "String":
		return x + ` != ""`
	case "Bool":
		return x
	}
	return x + " != 0"
}

// describeField returns the code for the field x of type t, which visitors know by name.
func (g *generator) describeField(name, x string, t ast.Expr) (field, error) {
	expand := strings.NewReplacer("NAME", name, "X", x).Replace
	compound := func(visit, write, read, measure string) field {
		return field{visit: expand(visit), write: expand(write), read: expand(read), measure: expand(measure), bytes: state.MaxHeaderBytes}
	}
	switch t := t.(type) {
	case *ast.Ident, *ast.SelectorExpr:
		typ := types.ExprString(t)
		if typ == "state.Nested" {
			return compound("v.Nested(NAME, X.Value, &X.Raw)", "Nested(e, X.Value, X.Raw)", "Nested(&X.Raw)", "AddNested(X.Value, &X.Raw)"), nil
		}
		if typ == "state.WideDecimal" {
			f := compound("state.VisitWideDecimal(v, NAME, &X)", "WideDecimal(X)", "WideDecimal(&X)", "AddWideDecimal(X)")
			f.bytes = state.MaxNumberBytes
			return f, nil
		}
		if method, ok := scalars[typ]; ok {
			return describeScalar(method, name, x, "&"+x, x), nil
		}
		if under, ok := g.types[typ].(*ast.Ident); ok {
			method, ok := scalars[under.Name]
			if !ok {
				return field{}, fmt.Errorf("type %s is not supported: base it on string, int64, uint64 or bool", typ)
			}
			return describeScalar(method, name, x, fmt.Sprintf("(*%s)(&%s)", under.Name, x), fmt.Sprintf("%s(%s)", under.Name, x)), nil
		}
		return compound("state.VisitStruct(v, NAME, &X)", "Struct(e, &X)", "", "AddStruct(true, &X)"), nil
	case *ast.StarExpr:
		if _, isList := t.X.(*ast.ArrayType); isList {
			const items = "len(state.ListAt(X)), func(i int) state.Visitable { return &(*X)[i] })"
			return compound("state.VisitStructsAt(v, NAME, &X)", "Structs(e, "+items, "", "AddStructs("+items), nil
		}
		return compound("state.VisitOptional(v, NAME, &X)", "Optional(e, X != nil, X)", "", "AddStruct(X != nil, X)"), nil
	case *ast.ArrayType:
		switch types.ExprString(t.Elt) {
		case "byte":
			return describeScalar("Bytes", name, x, "&"+x, x), nil
		case "string":
			return compound("state.VisitStrings(v, NAME, &X)", "Strings(e, X)", "", "AddStrings(X)"), nil
		}
		const items = "len(X), func(i int) state.Visitable { return &X[i] })"
		return compound("state.VisitStructs(v, NAME, &X)", "Structs(e, "+items, "", "AddStructs("+items), nil
	}
	return field{}, errors.New("this type is not supported: use a named struct")
}

// describeScalar returns the code for a field x that the visitor's method takes as pointer.
func describeScalar(method, name, x, pointer, value string) field {
	f := field{visit: fmt.Sprintf("v.%s(%s, %s)", method, name, pointer), bytes: state.MaxNumberBytes}
	switch method {
	case "Time", "Decimal":
		method, pointer, value = "Int", "(*int64)(&"+x+")", "int64("+x+")"
	case "Bool":
		f.bytes = 1
	case "String", "Bytes":
		f.bytes, f.length = state.MaxHeaderBytes, "len("+x+")"
	}
	f.write, f.read = method+"("+value+")", method+"("+pointer+")"
	return f
}
