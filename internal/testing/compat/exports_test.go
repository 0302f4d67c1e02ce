package compat

import (
	"go/types"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// exposedTypes are all that is promised of these packages: the documented ones hand them to users.
var exposedTypes = map[string][]string{"kafka": {"Config", "Delivery", "SASL", "TLS", "Topic"}, "embedded": {"Topic"}, "core": {"Reply"}}

func TestCompatExports(t *testing.T) {
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedTypes, Dir: root},
		"./state", "./operators", "./operators/operatortest", "./topology", "./engine/app", "./engine/app/apptest", "./connectors",
		"./connectors/kafka", "./connectors/kafka/embedded", "./engine/core")
	must(t, err)
	var lines list
	for _, pkg := range loaded {
		if len(pkg.Errors) > 0 {
			t.Fatalf("load %s: %v", pkg.ID, pkg.Errors)
		}
		names := exposedTypes[pkg.Name]
		if names == nil {
			names = pkg.Types.Scope().Names()
		}
		for _, name := range names {
			if object := pkg.Types.Scope().Lookup(name); object != nil && object.Exported() {
				lines.addObject(pkg.Name+"."+name, object)
			}
		}
	}
	Check(t, "testdata/exports.txt", lines)
}

func (l *list) addObject(name string, object types.Object) {
	switch object := object.(type) {
	case *types.Const:
		l.addf("%s = const %s %s", name, formatType(object.Type()), object.Val().ExactString())
	case *types.Var:
		l.addf("%s = var %s", name, formatType(object.Type()))
	case *types.Func:
		l.addf("%s = %s%s", name, formatType(object.Type()), formatTypeParams(object.Signature().TypeParams()))
	case *types.TypeName:
		l.addType(name, types.Unalias(object.Type()))
	}
}

func (l *list) addType(name string, typ types.Type) {
	l.addf("%s", name)
	kind := formatType(typ.Underlying())
	switch underlying := typ.Underlying().(type) {
	case *types.Struct:
		kind = "struct"
		if types.Comparable(typ) {
			l.addf("%s is comparable", name)
		}
		for field := range underlying.Fields() {
			if field.Exported() {
				l.addf("%s.%s = field %s", name, field.Name(), formatType(field.Type()))
			}
			if field.Exported() && field.Embedded() {
				l.addf("%s embeds %s", name, field.Name())
			}
		}
	case *types.Interface:
		kind = "interface"
		for method := range underlying.Methods() {
			l.addf("%s requires %s", name, method.Name())
		}
	}
	if named, ok := typ.(*types.Named); ok {
		kind += formatTypeParams(named.TypeParams())
	}
	l.addf("%s = type %s", name, kind)
	for receiver, typ := range map[string]types.Type{name: typ, "(*" + name + ")": types.NewPointer(typ)} {
		for method := range types.NewMethodSet(typ).Methods() {
			if method.Obj().Exported() {
				l.addf("%s.%s = %s", receiver, method.Obj().Name(), formatType(method.Type()))
			}
		}
	}
}

func formatTypeParams(params *types.TypeParamList) string {
	var text strings.Builder
	for param := range params.TypeParams() {
		text.WriteString(", " + formatType(param) + " " + formatType(param.Constraint().Underlying()))
	}
	return text.String()
}

func formatType(typ types.Type) string {
	return types.TypeString(stripParamNames(typ), (*types.Package).Name)
}

// stripParamNames returns a function type without what callers don't depend on.
func stripParamNames(typ types.Type) types.Type {
	signature, ok := typ.(*types.Signature)
	if !ok {
		return typ
	}
	strip := func(tuple *types.Tuple) *types.Tuple {
		var params []*types.Var
		for param := range tuple.Variables() {
			params = append(params, types.NewParam(0, nil, "", stripParamNames(param.Type())))
		}
		return types.NewTuple(params...)
	}
	return types.NewSignatureType(nil, nil, nil, strip(signature.Params()), strip(signature.Results()), signature.Variadic())
}
