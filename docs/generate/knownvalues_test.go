package main

import (
	"io/fs"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/wire"
)

// freeTexts are the output fields whose name suggests a code, but which have no fixed list of values.
var freeTexts = []string{
	// The values come from events or policies.
	"action.Alert.Outcome", "action.AlertItem.Kind", "action.AlertItem.Outcome", "event.ActionFacts.Reason",
	"event.ContactSubject.Kind", "event.Fact.Kind", "event.Fact.Reason", "event.Location.Kind",
	"event.OrderChanged.Reason", "event.Touch.Kind", "orderrow.Hold.Reason", "orderrow.Return.Reason",
	"event.FulfilmentHold.Reason", "retailapi.ContactFact.Kind", "retailapi.ContactFact.Reason", "retailapi.GuideAlert.Kind",
	"retailapi.ServiceContact.Kind", "retailapi.occasion.Reason", "service.AgentView.Reason",
	"service.ContactItem.Kind", "worklist.Answer.Reason",

	// Some of the values are prose.
	"clusterapi.InputBody.State", "clusterapi.healthBody.Reason", "clusterapi.healthBody.Status",
	"comparison.ExplainedLine.Reason", "event.DecidedLine.Reason", "explanation.LineExplanation.Reason",
	"retailapi.Ranked.Reason",
}

func TestCodesHaveKnownValues(t *testing.T) {
	plan := newEventSource(t, moduleRoot).plan
	types, err := httpapi.ListBodyTypes(plan, retailapi.Features()...)
	if err != nil {
		t.Fatal(err)
	}
	for _, sink := range plan.Sinks {
		types = append(types, reflect.TypeOf(sink.Port.New()))
	}
	structs := structSet{}
	for _, root := range types {
		structs.addType(root)
	}
	codeNames := []string{"change", "kind", "outcome", "reason", "state", "status"}
	exists := map[string]bool{}
	for owner := range structs {
		for field := range owner.Fields() {
			name := owner.String() + "." + field.Name
			exists[name] = true
			isCode := field.Type.Kind() == reflect.String && slices.Contains(codeNames, contract.FieldName(field))
			if isCode && field.Tag.Get("enum") == "" && knownValues[name] == "" && !slices.Contains(freeTexts, name) {
				t.Errorf("%s has no known values: add it to knownValues in docs/generate, or to freeTexts", name)
			}
		}
	}
	for name := range knownValues {
		if !exists[name] {
			t.Errorf("knownValues lists %s, which is no field of an output", name)
		}
	}
}

// storyToken matches a parenthesis, or a field with its value unless that is in parentheses.
var storyToken = regexp.MustCompile(`[()]|(\w+)=("(?:[^"\\]|\\.)*"|[^\s();]*)|"(?:[^"\\]|\\.)*"`)

// The stories hold what the operators really emit, and their own tests keep them current.
func TestStoriesEmitOnlyKnownValues(t *testing.T) {
	values, err := readKnownValues(moduleRoot)
	if err != nil {
		t.Fatal(err)
	}
	known := map[string][]string{} // by record type and field, such as "allocation.decided lines.outcome"
	events, err := listEventTypes(newEventSource(t, moduleRoot).plan)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range events {
		if e.input || e.root == nil {
			continue
		}
		walkFields([]*wire.Field{e.root}, "", func(f *wire.Field, name string) bool {
			known[e.name+" "+strings.ReplaceAll(name, "[]", "")] = values[f.Owner.String()+"."+f.GoName]
			return true
		})
	}
	checked := map[string]bool{}
	for story, text := range readStories(t) {
		for line := range strings.Lines(text) {
			visitStoryFields(line, func(field, value string) {
				if known[field] == nil || value == "" {
					return
				}
				checked[field] = true
				if !slices.Contains(known[field], value) {
					t.Errorf("%s: %s is %q, which knownValues in docs/generate does not list", story, field, value)
				}
			})
		}
	}
	if len(checked) < 25 || !checked["allocation.decided lines.outcome"] {
		t.Errorf("the stories show only the fields %v", checked)
	}
}

// readStories returns the stories of operators and of the topology, by path.
func readStories(t *testing.T) map[string]string {
	t.Helper()
	stories, module := map[string]string{}, os.DirFS(moduleRoot)
	for _, folder := range []string{"operators", "topology"} {
		err := fs.WalkDir(module, folder, func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !strings.Contains(name, "/testdata/") {
				return err
			}
			text, err := fs.ReadFile(module, name)
			if strings.Contains(string(text), "\n----\n") {
				stories[name] = string(text)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return stories
}

// visitStoryFields visits the values of a line such as "a.b lines=(kind=x; kind=y)", as "a.b lines.kind".
func visitStoryFields(line string, visit func(field, value string)) {
	recordType, fields, _ := strings.Cut(line, " ")
	path := []string{""} // the latest field at each depth
	for _, m := range storyToken.FindAllStringSubmatch(fields, -1) {
		switch {
		case m[0] == "(":
			path = append(path, "")
		case m[0] == ")" && len(path) > 1:
			path = path[:len(path)-1]
		case m[1] != "":
			path[len(path)-1] = m[1]
			visit(recordType+" "+strings.Join(path, "."), strings.Trim(m[2], `"`))
		}
	}
}
