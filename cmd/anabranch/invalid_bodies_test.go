package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
)

// bodySchema is as much of a JSON Schema as it takes to reach every field of a body.
type bodySchema struct {
	Ref             string `json:"$ref"`
	Type            any
	Format, Pattern string
	Enum            []json.RawMessage
	Required        []string
	Properties      map[string]*bodySchema
	Items           *bodySchema
	AnyOf, AllOf    []*bodySchema
}

// bodySchemas are the named schemas of an OpenAPI document.
type bodySchemas map[string]*bodySchema

// resolve follows references, and takes the first of several alternatives.
func (all bodySchemas) resolve(s *bodySchema) *bodySchema {
	if s.Ref != "" {
		return all.resolve(all[path.Base(s.Ref)])
	}
	if parts := slices.Concat(s.AnyOf, s.AllOf); len(parts) > 0 && s.Properties == nil {
		return all.resolve(parts[0])
	}
	return s
}

// hole marks the value of a template that a filler replaces.
const hole = "§"

// listTemplates returns bodies with a hole at one value of a schema: the first value of each type at each depth
// or, unless isThorough, the root and its first object, array and scalar. Required fields are present, since some
// decoders stop at the first error.
func (all bodySchemas) listTemplates(s *bodySchema, isThorough bool) []string {
	groups := map[string]string{}
	var walk func(s *bodySchema, template string, depth int)
	walk = func(s *bodySchema, template string, depth int) {
		s = all.resolve(s)
		group := fmt.Sprint(depth, s.Type)
		if !isThorough {
			group = fmt.Sprint(depth == 0, s.Items != nil, s.Properties != nil)
		}
		groups[group] = cmp.Or(groups[group], template)
		if s.Items != nil {
			walk(s.Items, strings.Replace(template, hole, "["+hole+"]", 1), depth+1)
		}
		for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
			walk(s.Properties[name], strings.Replace(template, hole, all.writeObject(s, name), 1), depth+1)
		}
	}
	for _, alternative := range append([]*bodySchema{s}, s.AnyOf...) {
		walk(alternative, hole, 0)
	}
	return slices.Collect(maps.Values(groups))
}

func (all bodySchemas) writeObject(s *bodySchema, withHole string) string {
	var fields []string
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if name == withHole {
			fields = append(fields, strconv.Quote(name)+":"+hole)
		} else if name == "id" || name == "type" || slices.Contains(s.Required, name) {
			fields = append(fields, strconv.Quote(name)+":"+all.writeExample(s.Properties[name]))
		}
	}
	return "{" + strings.Join(fields, ",") + "}"
}

func (all bodySchemas) writeExample(s *bodySchema) string {
	s = all.resolve(s)
	switch {
	case len(s.Enum) > 0:
		return string(s.Enum[0])
	case s.Items != nil:
		return "[" + all.writeExample(s.Items) + "]"
	case s.Type == "object":
		return all.writeObject(s, "")
	case s.Format == "date-time":
		return `"2026-01-01T00:00:00Z"`
	}
	byType := map[string]string{"integer": "1", "number": "1", "boolean": "true"}
	return cmp.Or(byType[fmt.Sprint(s.Type)], `"EUR"`) // a valid name, key and currency
}

// filler writes a value of at most size bytes.
type filler func(size int) string

// repeatItem repeats an item between two ends. A # in the item becomes its number.
func repeatItem(open, item, end string) filler {
	return func(size int) string {
		var b strings.Builder
		b.Grow(size)
		b.WriteString(open)
		for i := 0; ; i++ {
			next := item
			if strings.Contains(item, "#") {
				next = strings.ReplaceAll(item, "#", strconv.Itoa(i))
			}
			if b.Len()+len(next)+len(end) > size {
				return strings.TrimSuffix(b.String(), ",") + end
			}
			b.WriteString(next)
		}
	}
}

// makeEscapedText returns a text that grows sixfold when a response escapes it.
func makeEscapedText(size int) string { return strings.Repeat("<", size) }

// fillers go into every hole. In most holes they also have the wrong type. All stay within the decoder's limit on
// values. The long items also stay within those on batches and lists, which would hide the validation behind them.
var fillers = map[string]filler{
	"unknown fields":  repeatItem("{", `"k#":1,`, "}"),
	"dotted names":    repeatItem("{", `"k#.a[":1,`, "}"),
	"numbers":         repeatItem("[", "-1.5,", "]"),
	"empty objects":   repeatItem("[", "{}  ,", "]"),
	"long items":      repeatItem("[", `{"k#":"`+makeEscapedText(1100)+`"},`, "]"),
	"one huge name":   repeatItem(`{"`, makeEscapedText(64), `":1}`),
	"one huge string": repeatItem(`"`, makeEscapedText(64), `"`),
	"one huge number": repeatItem("", strings.Repeat("9", 64), ""),
}

const (
	epcisDocument = `{"type":"EPCISDocument","epcisBody":{"eventList":§}}`
	epcisEvent    = `{"type":"ObjectEvent","eventTime":"2026-01-01T00:00:00Z","epcList":§}`
)

// openTemplates reach into what the schemas leave open: webhooks of other products, and documents within documents.
var openTemplates = map[string][]string{
	"POST /v1/events": {
		`{"batch":§}`, `{"type":"track","event":"Product List Viewed","userId":"u","properties":{"products":§}}`,
		`{"type":"tags.read","id":"a","reader":"r","reads":§}`, epcisDocument,
	},
	"POST /v1/epcis/capture": {epcisDocument, epcisEvent},
	"POST /v1/epcis/events":  {epcisDocument, epcisEvent},
	"POST /v1/backtests":     {`{"events":[{"type":§}]}`},
	"PUT /v1/topics/{topic}": {
		`{"input":"sales","mapping":§}`, `{"input":"sales","mapping":{"rules":§}}`,
		`{"input":"sales","mapping":{"type":"order.placed","fields":§}}`,
	},
}

// multiply fills two holes, for an error about each item of the second that repeats the first.
func multiply(template string, first, second filler) filler {
	return func(size int) string {
		half := (size - len(template)) / 2
		return strings.Replace(strings.Replace(template, hole, first(half), 1), hole, second(half), 1)
	}
}

var (
	capsOnUnknownActions = multiply(`{"name":"actions","actions":{"rules":§,"caps":§}}`,
		repeatItem("[", `{"rule":"r#","action":"#`+makeEscapedText(900)+`"},`, "]"),
		repeatItem("[", `{"cap":"c#","actions":`+repeatItem("[", `"x#",`, "]")(4000)+"},", "]"))
	inheritedID = multiply(`{"input":"sales","mapping":{"id":§,"rules":§}}`,
		repeatItem(`"`, "{$.a}", `"`), repeatItem("[", `{"continue":true},`, "]"))
	batchesInRows = repeatItem(`{"rows":[`, `{"event":`+repeatItem("[", "{},", "]")(20_000)+"},", "]}")
	ownNamespaces = repeatItem(`{"type":"EPCISDocument","@context":`+repeatItem("{", `"p#":"u",`, "}")(1100)+
		`,"eventList":[`, `{"@context":{"a":"b"}},`, "]}")
)

// fillDraft repeats an item in the YAML list of an actions policy's rules.
func fillDraft(item string, most int) filler {
	return func(size int) string {
		return repeatItem(`{"text":"name: actions\nactions: {rules: [`, item, `]}"}`)(min(size, most))
	}
}

// multipliedBodies are those whose parts could multiply each other's cost.
var multipliedBodies = map[string][]filler{
	"POST /v1/policies":      {capsOnUnknownActions},
	"POST /v1/policy-checks": {capsOnUnknownActions},
	"POST /v1/policy-drafts": {fillDraft("{},", 3_000), fillDraft("{},", 1<<20), fillDraft("1,", 1<<20)},
	"PUT /v1/topics/{topic}": {inheritedID},
	"POST /v1/imports":       {batchesInRows},
	"POST /v1/events":        {ownNamespaces},
	"POST /v1/epcis/capture": {repeatItem(`<?xml version="1.0"?><epcis:EPCISDocument xmlns:epcis="urn:epcglobal:epcis:xsd:2">`+
		"<EventList>", "<ObjectEvent>"+strings.Repeat("<k#/>", 30)+"</ObjectEvent>", "</EventList></epcis:EPCISDocument>")},
}
