package retail_test

import (
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// These tests look for people in tables in two ways. Types show what a table can hold, even if no
// story fills it. Stories show what types can't: a pseudonym in a key, a row key or a plain string.

const erasureAdvice = `tag it erase:"identifier" or erase:"customer" if the stage's key names the person, ` +
	`erase:"by_handler" if a handler deletes their rows, or erase:"remains" and list it in docs/operate/privacy.md`

// personMark begins every pseudonym in these tests.
const personMark = "pseudonym-"

// personPattern finds pseudonyms and customer ids.
var personPattern = regexp.MustCompile(personMark + `\w*|c-[0-9a-f]{24}`)

// staffTables are reference data about employees, which their employer withdraws. Erasure leaves them alone.
var staffTables = []string{"reference/broadcast:staff"}

func TestTablesOfPeopleDeclareErasure(t *testing.T) {
	for _, fault := range listUndeclaredTables(planWith(t, nil)) {
		t.Error(fault)
	}
}

func TestErasureLeavesNobodyInStories(t *testing.T) {
	paths, err := filepath.Glob("testdata/stories/*")
	if err != nil || len(paths) == 0 {
		t.Fatalf("found the stories %v: %v", paths, err)
	}
	plan := planWith(t, nil)
	for _, path := range paths {
		directives := readDirectives(t, path)
		for part := 1; part <= 3; part++ { // some rows exist only during a visit or a session
			told := directives[:len(directives)*part/3]
			for _, fault := range listUnerasedTables(t, plan, told) {
				t.Errorf("%s: %s", told[len(told)-1].Pos, fault)
			}
		}
	}
}

// A stage with a port of its own must call EraseRows for the tables that name the port's subject.
func TestErasurePortsDeleteDeclaredRows(t *testing.T) {
	for _, fault := range listUnreachedTables(planWith(t, nil)) {
		t.Error(fault)
	}
}

// wishes is a planted stage that keeps a row under each identifier that it hears of.
type wishes struct {
	erase      string // what its table declares
	ownPort    bool   // it has a port for erasures, which does nothing
	fromTopic  bool   // it also has an input from outside that is keyed by identifier
	identifier bool   // it also has a table of identifiers
}

func (o *wishes) Declare(d *operators.Declaration) {
	rows := operators.Keeps[operators.Field](d, "wishes", operators.MaxRows(1), operators.Erase(o.erase))
	addWish := func(c operators.Context, _ *event.ActivityRecorded) error {
		rows.Set(c, "", operators.Field{})
		return nil
	}
	operators.On(d, "person.told", addWish)
	if o.fromTopic {
		operators.On(d, "wish.made", addWish).Source = &operators.Source{
			Key: func(e state.Visitable) string { return event.IdentifierKey(e.(*event.ActivityRecorded).Identifiers[0]) }}
	}
	if o.identifier {
		operators.Keeps[event.ActivityRecorded](d, "friends", operators.MaxRows(1))
	}
	if o.ownPort {
		operators.On(d, "identifier.erased", func(operators.Context, *event.IdentifierErased) error { return nil }).Erases = "identifier"
	}
}

func TestErasureChecksFindPlantedTables(t *testing.T) {
	story := readDirectives(t, "testdata/stories/complaint")
	inStory := func(plan *topology.Plan) []string { return listUnerasedTables(t, plan, story) }
	for _, test := range []struct {
		stage wishes
		check func(*topology.Plan) []string
		want  string
	}{
		{wishes{identifier: true}, listUndeclaredTables, "table wishes/friends holds a person in"},
		{wishes{fromTopic: true}, listUndeclaredTables, "table wishes/wishes holds a person in its key"},
		{wishes{fromTopic: true, erase: "identifier"}, listUndeclaredTables, ""},
		{wishes{}, inStory, "table wishes/wishes still holds"},
		{wishes{erase: operators.EraseByHandler}, inStory, "table wishes/wishes still holds"},
		{wishes{erase: "identifier"}, inStory, ""},
		{wishes{erase: "identifier", ownPort: true}, listUnreachedTables, "table wishes/wishes keeps its rows"},
		{wishes{erase: "identifier"}, listUnreachedTables, ""},
	} {
		got := test.check(planWith(t, &test.stage))
		if test.want == "" && len(got) > 0 || test.want != "" && (len(got) != 1 || !strings.HasPrefix(got[0], test.want)) {
			t.Errorf("faults with %+v = %q; want %q", test.stage, got, test.want)
		}
	}
}

// planWith returns the shipped plan, with a planted stage unless that is nil.
func planWith(t *testing.T, planted *wishes) *topology.Plan {
	plan, err := retail.Plan()
	if err == nil && planted != nil {
		b := topology.Cut(plan, plan.Names()[:len(plan.Stages)]...)
		topology.Attach(b, "wishes", planted)
		topology.ConnectPorts(b, customers.StageInteractions+">person.told", "wishes<person.told")
		plan, err = b.Build()
	}
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// listUndeclaredTables finds the tables that can hold a person and say nothing about erasure.
func listUndeclaredTables(plan *topology.Plan) (faults []string) {
	for _, table := range plan.Tables() {
		stage := plan.Stage(table.Stage)
		isBroadcast := !slices.Contains(stage.Decl.Tables, table)
		where, keyed := markPerson(reflect.ValueOf(table.New()), nil), !isBroadcast && isKeyedByPerson(plan, stage)
		if keyed {
			where = "its key"
		}
		switch {
		case where == "" || slices.Contains(staffTables, table.String()):
		case isBroadcast:
			faults = append(faults, fmt.Sprintf("table %s holds a person in %s, and erasure does not reach broadcast tables", table, where))
		case table.Erase == "":
			faults = append(faults, fmt.Sprintf("table %s holds a person in %s; %s", table, where, erasureAdvice))
		case keyed && table.Main:
			faults = append(faults, fmt.Sprintf("table %s is main, so its key, a person, outlasts an erasure; make it inline", table))
		}
	}
	return faults
}

// isKeyedByPerson reports whether a stage takes the erasures of its keys, or takes its keys from pseudonyms.
func isKeyedByPerson(plan *topology.Plan, s *topology.Stage) bool {
	return slices.ContainsFunc(s.Decl.Ins, func(in *operators.InPort) bool { return in.Erases == "identifier" || in.Erases == "customer" }) ||
		slices.ContainsFunc(plan.Inputs, func(input *topology.Input) bool {
			e := input.Port.New()
			return input.Port.Stage == s.Name && markPerson(reflect.ValueOf(e), nil) != "" && strings.Contains(input.Key(e), personMark)
		})
}

// markPerson fills an empty value so that each field for a pseudonym or a customer id has one, and
// returns the name of such a field, or "". within are the structs that the value is part of.
func markPerson(v reflect.Value, within []reflect.Type) (name string) {
	switch t := v.Type(); {
	case slices.Contains(within, t):
	case t.Kind() == reflect.Pointer:
		if v.IsNil() {
			v.Set(reflect.New(t.Elem()))
		}
		return markPerson(v.Elem(), within)
	case t.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(t, 1, 1))
		return markPerson(v.Index(0), within)
	case t.Kind() == reflect.Struct:
		for f, value := range v.Fields() {
			switch {
			case !f.IsExported():
			case f.Type.Kind() == reflect.String && (f.Tag.Get("privacy") == "pseudonym" || f.Name == "Customer" || f.Name == "Identifier"):
				value.SetString(personMark)
				name = t.String() + "." + f.Name
			default:
				name = max(name, markPerson(value, append(within, t)))
			}
		}
	}
	return name
}

// listUnreachedTables gives each table that names a subject a row, and erases that subject at its key.
func listUnreachedTables(plan *topology.Plan) (faults []string) {
	const key = "phone:" + personMark
	for _, s := range plan.Stages {
		for _, in := range s.Decl.Ins {
			for _, table := range s.Decl.Tables {
				if table.Erase == "" || table.Erase != in.Erases {
					continue
				}
				n := operatortest.NewNetwork(plan, 1)
				id := state.CellID{Stage: s.ID, Key: key}
				n.Store.Cell(id).Set(table, "row", table.New(), 0)
				input := plan.Input("subject.erased") // borrowed, since only inputs can be delivered to
				input.Port, input.Key = in, func(state.Visitable) string { return key }
				n.Deliver(input.Type, in.New())
				if n.Store.Cell(id).Count(table) > 0 {
					faults = append(faults, fmt.Sprintf("table %s keeps its rows; call EraseRows in the handler of %s", table, in.Name))
				}
			}
		}
	}
	return faults
}

// readDirectives returns the directives of a story that operatortest knows.
func readDirectives(t *testing.T, path string) (directives []datadriven.TestData) {
	datadriven.RunTest(t, path, func(_ *testing.T, d *datadriven.TestData) string {
		if !slices.Contains([]string{"rush", "who", "query", "show"}, d.Cmd) {
			directives = append(directives, *d)
		}
		return d.Expected
	})
	return directives
}

// listUnerasedTables tells a story, erases everybody in it, and finds the tables that still hold somebody.
func listUnerasedTables(t *testing.T, plan *topology.Plan, directives []datadriven.TestData) []string {
	must := func(_ any, err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	story, err := operatortest.NewStory(storytest.NewSuite(plan, 1))
	must(nil, err)
	story.Through = func(e *operators.Event) error {
		prefixPseudonyms(reflect.ValueOf(e.Payload.Value))
		return nil
	}
	for i := range directives {
		must(story.Tell(&directives[i]))
	}
	must(story.Step(state.Second))
	listCells := func() (cells []state.CellID) {
		must(nil, story.Stored(func(row state.StoredRow) { cells = append(cells, row.Cell) }))
		return slices.Compact(cells)
	}
	for _, cell := range listCells() {
		if id := event.IdentifierOf(cell.Key); strings.HasPrefix(id.Value, personMark) {
			must(story.Rig.Tell("subject.erased", &event.SubjectErased{Identifiers: []event.Identifier{id}}, operatortest.Envelope{}))
		}
	}
	must(story.Step(state.Minute))

	faults := map[string]string{}
	for _, cell := range listCells() {
		at := slices.IndexFunc(plan.Stages, func(s *topology.Stage) bool { return s.ID == cell.Stage })
		if at < 0 {
			continue // the core's own
		}
		must(nil, story.Rows(plan.Stages[at].Name, cell.Key, func(table *state.Table, row string, value state.Visitable) {
			stored, err := codec.New().Append(nil, core.Level, value)
			must(nil, err)
			if who := personPattern.FindString(cell.Key + " " + row + " " + string(stored)); who != "" && table.Erase != operators.EraseRemains {
				faults[table.String()] = fmt.Sprintf("table %s still holds %s after the erasure, in row %q of key %q; %s", table, who, row, cell.Key, erasureAdvice)
			}
		}))
	}
	return slices.Sorted(maps.Values(faults))
}

// prefixPseudonyms makes the short pseudonyms of a story's event easy to find.
func prefixPseudonyms(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		prefixPseudonyms(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			prefixPseudonyms(v.Index(i))
		}
	case reflect.Struct:
		for f, value := range v.Fields() {
			if f.Tag.Get("privacy") != "pseudonym" || f.Type.Kind() != reflect.String {
				prefixPseudonyms(value)
			} else if text := value.String(); text != "" && !strings.HasPrefix(text, personMark) {
				value.SetString(personMark + text)
			}
		}
	}
}
