package compat

import (
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"

	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// wholePackages are promised with all that they export.
var wholePackages = []string{"state", "state/codec", "operators", "operators/operatortest", "topology", "topology/stream",
	"engine/app", "engine/app/apptest", "engine/program", "engine/program/programtest", "connectors", "connectors/client"}

// partsOfPackages are all that is promised of further packages: the docs show these names, or a whole
// package hands them to users. The types of their fields are promised with them.
var partsOfPackages = map[string][]string{
	"connectors/client/transport": {"Problem"},
	"connectors/kafka":            {"Admin", "AnyPartition", "Config", "NewAdmin", "NewProducer", "Producer", "Topic"},
	"connectors/kafka/embedded":   {"Topic"},
	"connectors/wire":             {"Encoder", "EncoderConfig", "MarshalJSON", "NewEncoder", "Type", "UnmarshalVerbatim"},
	"engine/core":                 {"Reply"},
	// The types of the topics' events come on top of these; see listTopicEvents.
	eventPackage: {"BuyerForgotten", "CustomerErased", "DescribedField", "Identifier", "IdentifierErased", "IdentifierKey", "Line", "VisitorErased"},
}

const (
	module       = "anabranch.dev/"
	eventPackage = "operators/event"
	// generator is what users' go:generate lines run. Its flags are in tools.txt.
	generator = "internal/visitgen"
)

func TestCompatExports(t *testing.T) {
	lines := listExports(t)
	Check(t, "testdata/exports.txt", lines)
	t.Run("covers the docs", func(t *testing.T) { checkDocsAreCovered(t, lines) })
}

// listExports describes all that is promised to users' Go code.
func listExports(t *testing.T) (lines list) {
	t.Helper()
	paths := slices.Concat(wholePackages, slices.Collect(maps.Keys(partsOfPackages)), []string{generator})
	for _, pkg := range loadPackages(t, packages.NeedName|packages.NeedTypes, paths) {
		path := strings.TrimPrefix(pkg.PkgPath, module)
		if pkg.Name == "main" {
			lines.addf("command %s", pkg.PkgPath)
			continue
		}
		names, isPart := partsOfPackages[path]
		if !isPart {
			names = pkg.Types.Scope().Names()
		}
		if path == eventPackage {
			names = slices.Concat(names, listTopicEvents(t))
		}
		promised := map[types.Object]bool{}
		for _, name := range names {
			promiseObject(pkg.Types.Scope().Lookup(name), promised)
		}
		for object := range promised {
			lines.addObject(pkg.Name+"."+object.Name(), object)
		}
	}
	return lines
}

// loadPackages loads packages of this module by their folders.
func loadPackages(t *testing.T, mode packages.LoadMode, folders []string) []*packages.Package {
	t.Helper()
	var patterns []string
	for _, folder := range folders {
		patterns = append(patterns, module+folder)
	}
	loaded, err := packages.Load(&packages.Config{Mode: mode, Dir: root}, patterns...)
	must(t, err)
	for _, pkg := range loaded {
		if len(pkg.Errors) > 0 {
			t.Fatalf("load %s: %v", pkg.ID, pkg.Errors)
		}
	}
	return loaded
}

// listTopicEvents names the types of package event that the shipped plan takes in or publishes.
func listTopicEvents(t *testing.T) (names []string) {
	t.Helper()
	plan, err := retail.Plan()
	must(t, err)
	var events []state.Visitable
	for _, input := range plan.Inputs {
		events = append(events, input.Port.New())
	}
	for _, sink := range plan.Sinks {
		events = append(events, sink.Port.New())
	}
	for _, e := range events {
		if typ := reflect.TypeOf(e).Elem(); typ.PkgPath() == module+eventPackage {
			names = append(names, typ.Name())
		}
	}
	return names
}

// promiseObject adds an exported object to a set, and with a struct the types of the same package that its fields have.
// A nil object is a name that is gone: its lines are then missing, and Check reports them.
func promiseObject(object types.Object, promised map[types.Object]bool) {
	if object == nil || !object.Exported() || promised[object] {
		return
	}
	promised[object] = true
	fields, ok := object.Type().Underlying().(*types.Struct)
	if !ok {
		return
	}
	for field := range fields.Fields() {
		if named := findNamedType(field.Type()); field.Exported() && named != nil && named.Pkg() == object.Pkg() {
			promiseObject(named, promised)
		}
	}
}

// findNamedType looks through pointers, slices and maps. It returns nil for a type without a name.
func findNamedType(typ types.Type) *types.TypeName {
	switch typ := typ.(type) {
	case *types.TypeParam:
		return nil
	case interface{ Obj() *types.TypeName }:
		return typ.Obj()
	case interface{ Elem() types.Type }:
		return findNamedType(typ.Elem())
	}
	return nil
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
		text.WriteString(", " + formatType(param) + " " + formatConstraint(param))
	}
	return text.String()
}

// formatConstraint spells the empty interface as the lists do, whichever spelling package types prefers.
func formatConstraint(param *types.TypeParam) string {
	if text := formatType(param.Constraint().Underlying()); text != "interface{}" {
		return text
	}
	return "any"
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
