package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"reflect"
	"slices"

	"anabranch.dev/internal/lib/eventtag"
)

// listInputs returns the sorted names of the structs whose first field is an operators.Input.
func (g *generator) listInputs() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(g.types)), func(name string) bool {
		st, ok := g.types[name].(*ast.StructType)
		return !ok || !isMarkedInput(st)
	})
}

func isInputMarker(f *ast.Field) bool { return types.ExprString(f.Type) == "operators.Input" }

// writeInputList lists the shared input events, which a decoder knows even without a plan.
func (g *generator) writeInputList() {
	inputs := g.listInputs()
	if g.name != "event" || len(inputs) == 0 {
		return
	}
	g.out.WriteString("// Inputs has a constructor for each struct that is marked with operators.Input.\nvar Inputs = []func() state.Visitable{\n")
	for _, name := range inputs {
		fmt.Fprintf(&g.out, "func() state.Visitable { return new(%s) },\n", name)
	}
	g.out.WriteString("}\n\n")
}

// checkInputs checks the privacy classes and rules of the input events, and of the package's structs
// within them. The decoder checks those of other packages when it starts.
func (g *generator) checkInputs() (faults []error) {
	for _, name := range g.order {
		if fields := g.types[name].(*ast.StructType).Fields.List; !isInputMarker(fields[0]) && slices.ContainsFunc(fields, isInputMarker) {
			faults = append(faults, fmt.Errorf("%s: operators.Input must be the first field", name))
		}
	}
	structs := g.listInputs()
	for i := 0; i < len(structs); i++ { // it grows by the nested ones
		for _, f := range g.types[structs[i]].(*ast.StructType).Fields.List {
			if isInputMarker(f) && fieldTag(f, "type") == "" {
				faults = append(faults, fmt.Errorf(`%s: operators.Input needs a tag such as type:"parcel.arrived"`, structs[i]))
			}
			tag := reflect.StructTag(rawTag(f))
			if len(f.Names) == 0 || eventtag.Name(tag) == "" {
				continue
			}
			kind, item := g.classifyType(f.Type)
			if _, err := eventtag.Parse(tag, kind); err != nil {
				faults = append(faults, fmt.Errorf("%s: field %s: %w", structs[i], f.Names[0], err))
			}
			if _, nested := g.types[item].(*ast.StructType); nested && !slices.Contains(structs, item) {
				structs = append(structs, item)
			}
		}
	}
	return faults
}

// classifyType returns the kind of a field's type, and the name of the type behind its pointer or list.
func (g *generator) classifyType(t ast.Expr) (kind eventtag.Kind, item string) {
	switch t := t.(type) {
	case *ast.StarExpr:
		return g.classifyType(t.X)
	case *ast.ArrayType:
		switch kind, item = g.classifyType(t.Elt); {
		case kind&eventtag.Text != 0:
			return eventtag.Strings, item
		case item == "byte":
			return eventtag.Other, item
		case item == "event.Identifier", g.name+"."+item == "event.Identifier":
			return eventtag.Identifiers, item
		case item == "event.Line", g.name+"."+item == "event.Line":
			return eventtag.Lines, item
		}
		return eventtag.Structs, item
	}
	item = types.ExprString(t)
	switch under := g.types[item].(type) {
	case *ast.Ident, *ast.ArrayType:
		return g.classifyType(under)
	}
	switch scalars[item] {
	case "String":
		return eventtag.String, item
	case "Int", "Uint":
		return eventtag.Integer, item
	case "Decimal":
		return eventtag.Decimal, item
	}
	return eventtag.Other, item
}
