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
	"anabranch.dev/topology/retail"
)

const (
	inputIntro = "Each event also has the [envelope](/docs/reference/topics.md#the-envelope). " +
		"[](/docs/reference/topics/formats.md#how-values-are-written) explains the types of the fields.\n"
	outputIntro = "Each record also has the fields of all [output records](/docs/reference/topics/output.md). " +
		"[](/docs/reference/topics/formats.md#how-values-are-written) explains the types of the fields. " +
		"An optional field may be left out while it is 0, false or empty.\n"
)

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

// choosePage returns the name of the event's page, both in events and in topics.
func (e *eventType) choosePage() string {
	if e.publishesPolicy() {
		return "policy.md"
	}
	return cmp.Or(e.topic, "api") + ".md"
}

// renderEvents writes a page for each topic, with the fields of its events.
func renderEvents(src source) (map[string]string, error) {
	events, err := listEventTypes(src.plan)
	if err != nil {
		return nil, err
	}
	var shapes []wire.Shape
	byPage := map[string][]*eventType{}
	for _, e := range events {
		byPage[e.choosePage()] = append(byPage[e.choosePage()], e)
		if e.root != nil {
			shapes = append(shapes, wire.Shape{Type: e.name, Root: e.root})
		}
	}
	c, err := readComments(src.root, shapes)
	if err != nil {
		return nil, err
	}
	pages := map[string]string{}
	var faults []error
	for _, name := range slices.Sorted(maps.Keys(byPage)) {
		// A topic need not have a page of rules.
		rules, err := os.ReadFile(filepath.Join(src.root, "docs", "reference", "topics", name))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		page, err := c.formatEventPage(byPage[name], splitSections(string(rules)))
		pages[filepath.Join("events", name)] = page
		faults = append(faults, err)
	}
	return pages, errors.Join(faults...)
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

// formatEventPage returns the page of a topic's events. rules are the sections of its page in topics.
func (c comments) formatEventPage(events []*eventType, rules []pageSection) (string, error) {
	page := formatEventIntro(events[0], len(rules) > 0)
	var faults []error
	for _, e := range events {
		fields, err := c.formatEventFields(e)
		faults = append(faults, err)
		page += fmt.Sprintf("\n## %s\n\n%s\n%s\n", e.name, fields, formatEventLinks(e, rules))
	}
	return page, errors.Join(faults...)
}

// formatEventIntro returns the title and the first paragraph of the page that an event is on.
func formatEventIntro(e *eventType, hasRules bool) string {
	topic := cmp.Or(retail.DefaultTopics()[e.topic], e.topic)
	var title, subject string
	switch {
	case e.publishesPolicy():
		title = "The event that publishes a policy"
		subject = "the event that publishes a policy, which only the API accepts"
	case e.topic == "":
		title = "Events of the API"
		subject = "the events that only the API accepts"
	case e.input:
		title = "Events on " + topic
		subject = "the events on the input topic " + formatCodeWords(topic)
	default:
		title = "Records on " + topic
		subject = "the records on the output topic " + formatCodeWords(topic)
	}
	text := fmt.Sprintf("# %s\n\nThis page lists the fields of %s.\n", title, subject)
	if hasRules {
		text += fmt.Sprintf("[](/docs/reference/topics/%s) has the rules and examples.\n", e.choosePage())
	}
	if e.input {
		return text + inputIntro
	}
	return text + outputIntro
}

// formatEventFields returns an event's description and its table.
func (c comments) formatEventFields(e *eventType) (string, error) {
	if e.root == nil {
		return "The rules and the schema of this type list its fields.\n", nil
	}
	comment := c[formatCommentKey(e.root.Type, "")]
	if comment == "" {
		return "", fmt.Errorf("%s has no description: add a comment to %s", e.name, e.root.Type)
	}
	description := describeEvent(comment)
	if e.publishesPolicy() {
		description += " [Policies](../policies.md) lists the fields within each policy."
	}
	table, err := c.formatEventTable(e)
	return description + "\n\n" + table, err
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

// formatEventLinks returns the links to an event's schema and to the section of its rules, if it has one.
// That is the section whose heading names the type, or else the first with an example of it.
func formatEventLinks(e *eventType, rules []pageSection) string {
	folder := "out"
	if e.input {
		folder = "in"
	}
	schema := fmt.Sprintf("[JSON Schema](../../%s/%s/%s.json)", schemaFolder, folder, e.name)
	i := slices.IndexFunc(rules, func(s pageSection) bool { return slices.Contains(strings.Split(s.heading, ", "), e.name) })
	if i < 0 {
		i = slices.IndexFunc(rules, func(s pageSection) bool { return strings.Contains(s.body, `"type": "`+e.name+`"`) })
	}
	if i < 0 {
		return "See its " + schema + "."
	}
	return fmt.Sprintf("See its [rules and example](../topics/%s#%s), and its %s.", e.choosePage(), formatAnchor(rules[i].heading), schema)
}
