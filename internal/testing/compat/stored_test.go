package compat

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// Stored ids are hashes of names, and the encoding is positional: at a released feature
// level a struct keeps exactly its fields, in their order.
func TestCompatStored(t *testing.T) {
	plan, err := retail.Plan()
	must(t, err)
	var lines list
	addLayout := func(name string, value state.Visitable) {
		for _, level := range feature.Released { // a recording would freeze any other
			v := &layoutVisitor{level: uint8(level), lines: &lines, stack: []layout{{path: fmt.Sprintf("level %d %s ", level, name)}}}
			value.Visit(v)
			v.EndStruct()
		}
	}
	addLayout("entry", &core.Entry{})
	for _, table := range core.Tables(plan) {
		addLayout("table "+table.String(), table.New())
	}
	for _, stage := range plan.Stages {
		for _, in := range stage.Decl.Ins {
			addLayout("input "+stage.Name+"/"+in.Name, in.New())
		}
		for _, out := range stage.Decl.Outs {
			addLayout("output "+stage.Name+"/"+out.Name, out.New())
		}
		for _, timer := range stage.Decl.Timers {
			lines.addf("timer %s/%s = clock %d", stage.Name, timer.Name, timer.Clock)
		}
		// Queries are not stored, but pass between builds during a rolling upgrade.
		for _, query := range stage.Decl.Queries {
			addLayout("question "+stage.Name+"/"+query.Name, query.NewQuestion())
			addLayout("answer "+stage.Name+"/"+query.Name, query.NewAnswer())
		}
	}
	Check(t, "testdata/stored.txt", lines)
}

// layout is a struct that is being visited.
type layout struct {
	path   string
	fields []string
}

// layoutVisitor writes a line for each struct. It gives every list one item and fills
// every optional field.
type layoutVisitor struct {
	level    uint8
	lines    *list
	stack    []layout
	listName string // of the list whose item comes next
}

// addField adds a field to the innermost struct and returns its path.
func (v *layoutVisitor) addField(name, kind string) string {
	if name == "" {
		name, kind = v.listName, "[]"+kind
	}
	top := &v.stack[len(v.stack)-1]
	top.fields = append(top.fields, name+" "+kind)
	return top.path + "." + name
}

func (v *layoutVisitor) pushStruct(name, kind string) {
	path := v.addField(name, kind)
	v.stack = append(v.stack, layout{path: path})
}

func (v *layoutVisitor) EndStruct() {
	top := v.stack[len(v.stack)-1]
	v.stack = v.stack[:len(v.stack)-1]
	v.lines.addf("%s = {%s}", strings.TrimSpace(top.path), strings.Join(top.fields, ", "))
}

func (v *layoutVisitor) BeginOptional(name string, _ bool) bool {
	v.pushStruct(name, "*struct")
	return true
}

func (v *layoutVisitor) BeginList(name string, _ int) int {
	v.listName = name
	return 1
}

func (v *layoutVisitor) Level() uint8                                     { return v.level }
func (v *layoutVisitor) BeginStruct(name string)                          { v.pushStruct(name, "struct") }
func (v *layoutVisitor) EndOptional()                                     { v.EndStruct() }
func (v *layoutVisitor) EndList()                                         {}
func (v *layoutVisitor) Int(name string, _ *int64)                        { v.addField(name, "int") }
func (v *layoutVisitor) Uint(name string, _ *uint64)                      { v.addField(name, "uint") }
func (v *layoutVisitor) Bool(name string, _ *bool)                        { v.addField(name, "bool") }
func (v *layoutVisitor) String(name string, _ *string)                    { v.addField(name, "string") }
func (v *layoutVisitor) Bytes(name string, _ *[]byte)                     { v.addField(name, "bytes") }
func (v *layoutVisitor) Time(name string, _ *state.Time)                  { v.addField(name, "time") }
func (v *layoutVisitor) Decimal(name string, _ *state.Decimal)            { v.addField(name, "decimal") }
func (v *layoutVisitor) Nested(name string, _ state.Visitable, _ *[]byte) { v.addField(name, "nested") }
