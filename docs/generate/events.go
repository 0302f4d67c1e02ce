package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
)

const topicDirectory = "reference/topics/"

// eventType is one type of event that comes in or goes out.
type eventType struct {
	name  string
	topic string // its alias, or empty if only the API takes the event
	input bool
	// root has the event's fields as its members. It is nil if no struct has the form that is on the wire.
	root *wire.Field
}

// publishesPolicy reports whether the event holds the policies, whose fields have a page of their own.
func (e *eventType) publishesPolicy() bool {
	return e.root != nil && e.root.Type == reflect.TypeFor[event.PolicyPublished]()
}

// renderEvents returns the pages in docs/reference/topics with current field tables, by their path below docs.
func renderEvents(src source) (map[string]string, error) {
	events, err := listEventTypes(src.plan)
	if err != nil {
		return nil, err
	}
	var shapes []wire.Shape
	byName := map[string]*eventType{}
	for _, e := range events {
		byName[e.name] = e
		if e.root != nil {
			shapes = append(shapes, wire.Shape{Type: e.name, Root: e.root})
		}
	}
	c, err := readComments(src.root, shapes)
	if err != nil {
		return nil, err
	}
	pages, err := readTopicPages(src.root)
	if err != nil {
		return nil, err
	}
	addMissingRegions(pages, events)
	var faults []error
	for _, name := range slices.Sorted(maps.Keys(pages)) {
		p := topicPage{comments: c, events: byName, described: map[string]string{}}
		pages[name] = p.fillRegions(pages[name])
		if err := errors.Join(p.faults...); err != nil {
			faults = append(faults, fmt.Errorf("%s: %w", name, err))
		}
	}
	return pages, errors.Join(faults...)
}

// readTopicPages returns the topic pages by their path below docs.
func readTopicPages(root string) (map[string]string, error) {
	docs := os.DirFS(filepath.Join(root, "docs"))
	names, err := fs.Glob(docs, topicDirectory+"*.md")
	if err != nil {
		return nil, err
	}
	pages := map[string]string{}
	for _, name := range names {
		text, err := fs.ReadFile(docs, name)
		if err != nil {
			return nil, err
		}
		pages[name] = string(text)
	}
	return pages, nil
}

// addMissingRegions gives each event type that no region lists a section at the end of its topic's page.
func addMissingRegions(pages map[string]string, events []*eventType) {
	var listed []string
	for _, page := range pages {
		for _, m := range fieldRegion.FindAllStringSubmatch(page, -1) {
			listed = append(listed, strings.Fields(m[1])...)
		}
	}
	for _, e := range events {
		if slices.Contains(listed, e.name) {
			continue
		}
		topic := cmp.Or(e.topic, "api")
		name := topicDirectory + topic + ".md"
		page := cmp.Or(pages[name], "# "+capitaliseSentence(topic)+"\n")
		pages[name] = page + "\n## " + e.name + "\n\n" + formatRegion(e.name, "") + "\n"
	}
}

// listEventTypes returns the types of a plan that have a JSON Schema, sorted by name.
func listEventTypes(plan *topology.Plan) ([]*eventType, error) {
	inputs, err := contract.Inputs(plan)
	if err != nil {
		return nil, err
	}
	var events []*eventType
	for _, e := range inputs {
		in := plan.Input(e.Type)
		if in == nil {
			continue // the decoder knows it, but this plan does not take it
		}
		shape, err := wire.ShapeOf(in)
		if err != nil {
			return nil, err
		}
		events = append(events, &eventType{name: e.Type, topic: e.Topic, input: true, root: cmp.Or(shape, &wire.Shape{}).Root})
	}
	roots := map[string]*wire.Field{}
	members := outputMembers{}
	for _, sink := range plan.Sinks {
		t := reflect.TypeOf(sink.Port.New()).Elem()
		roots[sink.Port.Name] = &wire.Field{Type: t, Members: members.deriveMembers(t)}
	}
	for _, e := range contract.Outputs(plan) {
		events = append(events, &eventType{name: e.Type, topic: e.Topic, root: roots[e.Type]})
	}
	slices.SortStableFunc(events, func(a, b *eventType) int { return strings.Compare(a.name, b.name) })
	// Several stages may write one type.
	return slices.CompactFunc(events, func(a, b *eventType) bool { return a.name == b.name && a.topic == b.topic }), nil
}

var (
	// commentSubject matches the beginning of a struct's comment: its Go name, and its types in parentheses.
	commentSubject = regexp.MustCompile(`^\w+(?: \("[^)]*\))?`)
	quotedType     = regexp.MustCompile(`"([a-z_]+\.[a-z_]+)"`)
)

// describeEvent words a struct's comment for a reader who does not know its Go name.
func describeEvent(comment string) string {
	text := quotedType.ReplaceAllString(commentSubject.ReplaceAllString(comment, ""), "`$1`")
	if sentence, ok := strings.CutPrefix(text, ": "); ok {
		return capitaliseSentence(sentence)
	}
	return "This event" + text
}
