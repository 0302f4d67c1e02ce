package epcis

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Context is the JSON-LD context of EPCIS 2.0.
const Context = "https://ref.gs1.org/standards/epcis/2.0.0/epcis-context.jsonld"

// Fault says why a document or event is refused. It never quotes the input.
type Fault struct{ Field, Reason string }

// Error implements error.
func (f *Fault) Error() string { return strings.TrimPrefix(f.Field+": "+f.Reason, ": ") }

// object is a JSON object whose numbers are [json.Number].
type object = map[string]any

// Event is one event of a document, not yet validated.
type Event struct {
	fields   object
	sender   string
	prefixes map[string]string // namespaces of the document, which its events share
	// ownPrefixes take precedence. They are kept apart, since a merged copy would cost each tiny event kilobytes.
	ownPrefixes map[string]string
}

var eventTypes = []string{"ObjectEvent", "AggregationEvent", "TransactionEvent", "TransformationEvent", "AssociationEvent"}

// IsType reports whether a JSON object with this type is for [Parse].
func IsType(name string) bool {
	name = strings.TrimPrefix(name, "epcis:")
	return name == "EPCISDocument" || name == "EPCISQueryDocument" || slices.Contains(eventTypes, name)
}

const (
	maxDepth     = 32
	maxNameBytes = 512 // of a sender or an identifier
	// Limit (events): Namespaces of an EPCIS event.
	// Beyond (refusal): The document is rejected.
	maxPrefixes = 128
	// maxExpansion bounds by what factor a document grows when its prefixes are written out.
	//
	// Limit (events, times): Growth of an EPCIS document when its namespace prefixes are expanded.
	// Beyond (refusal): The document is rejected.
	maxExpansion = 12
)

// Parse returns the events of a document, a query document or a bare event.
func Parse(text []byte) ([]Event, *Fault) {
	parse := parseJSON
	if IsXML(text) {
		parse = parseXML
	}
	root, fault := parse(text)
	if fault != nil {
		return nil, fault
	}
	list, ignored, fault := findEvents(root)
	if fault != nil {
		return nil, fault
	}
	sender := textOf(root["sender"])
	if len(sender) > maxNameBytes || strings.ContainsFunc(sender, unicode.IsControl) || isPersonal(sender) {
		sender = ""
	}
	shared, size := addPrefixes(standardPrefixes, root["@context"]), 0
	events := make([]Event, len(list))
	for i, item := range list {
		fields, _ := item.(object)
		e := Event{fields: fields, sender: sender, prefixes: shared, ownPrefixes: addPrefixes(nil, fields["@context"])}
		maps.DeleteFunc(fields, func(name string, _ any) bool { return name == "@context" || name == "sender" || ignored[name] })
		if size += e.measureExpanded("", fields); size > maxExpansion*len(text) || e.countPrefixes() > maxPrefixes {
			return nil, &Fault{"@context", "namespaces are too many or too long"}
		}
		if name := typeOf(fields); name != "" {
			delete(fields, "isA")
			delete(fields, "@type")
			fields["type"] = name
		}
		e.completeValues()
		events[i] = e
	}
	return events, nil
}

func parseJSON(text []byte) (root object, fault *Fault) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&root); err != nil || len(bytes.TrimSpace(text[d.InputOffset():])) > 0 {
		return nil, &Fault{Reason: "the document is neither a single JSON object nor EPCIS XML"}
	}
	return root, nil
}

// typeOf also reads isA, which drafts of version 2.0 had.
func typeOf(o object) string {
	return strings.TrimPrefix(cmp.Or(textOf(o["type"]), textOf(o["isA"]), textOf(o["@type"])), "epcis:")
}

// findEvents also returns the extensions that a repository says it has added to the events.
func findEvents(root object) (list []any, ignored map[string]bool, fault *Fault) {
	if slices.Contains(eventTypes, typeOf(root)) {
		return []any{root}, nil, nil
	}
	ignored = map[string]bool{}
	body := root
	for _, step := range []string{"epcisBody", "queryResults", "resultsBody"} {
		for name, value := range body {
			if strings.HasSuffix(name, ":ignoreFields") {
				for _, field := range listOf(value) {
					ignored[textOf(field)] = strings.Contains(textOf(field), ":")
				}
			}
		}
		if inner, ok := body[step].(object); ok {
			body = inner
		}
	}
	for _, name := range []string{"eventList", "event"} {
		if body[name] != nil {
			return listOf(body[name]), ignored, nil
		}
	}
	return nil, nil, &Fault{"epcisBody.eventList", "is missing"}
}

var standardPrefixes = map[string]string{
	"gs1": gs1Vocabulary, "cbv": cbvVocabulary, "epcis": "https://ref.gs1.org/epcis/", "cbvmda": "urn:epcglobal:cbv:mda:",
}

// addPrefixes returns the known prefixes and those that a context defines in place.
func addPrefixes(known map[string]string, context any) map[string]string {
	if context == nil {
		return known
	}
	all := make(map[string]string, len(known))
	maps.Copy(all, known)
	for _, item := range listOf(context) {
		terms, _ := item.(object)
		for prefix, term := range terms {
			if uri := cmp.Or(textOf(term), textOf(memberOf(term, "@id"))); uri != "" && !strings.ContainsAny(prefix, "@:") {
				all[prefix] = uri
			}
		}
	}
	return all
}

func (e *Event) findNamespace(prefix string) string {
	return cmp.Or(e.ownPrefixes[prefix], e.prefixes[prefix])
}

func (e *Event) countPrefixes() int {
	count := len(e.prefixes)
	for prefix := range e.ownPrefixes {
		if e.prefixes[prefix] == "" {
			count++
		}
	}
	return count
}

// splitPrefix returns the namespace of a compact name, or "" and the whole name.
func (e *Event) splitPrefix(name string) (namespace, local string) {
	if prefix, local, ok := strings.Cut(name, ":"); ok && e.findNamespace(prefix) != "" && prefix != "urn" && !strings.HasPrefix(local, "//") {
		return e.findNamespace(prefix), local
	}
	return "", name
}

func (e *Event) expandPrefix(name string) string {
	namespace, local := e.splitPrefix(name)
	return namespace + local
}

// measureExpanded estimates the bytes that a member adds to the pre-hash string.
func (e *Event) measureExpanded(name string, value any) (size int) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			size += e.measureExpanded(name, item)
		}
		return size
	case object:
		for name, member := range value {
			size += e.measureExpanded(name, member)
		}
	}
	for _, text := range []string{name, textOf(value)} {
		namespace, local := e.splitPrefix(text)
		size += len(namespace) + len(local)
	}
	return size
}

// MarshalDocument returns a JSON-LD document of this event alone, with the same hash and sender.
func (e *Event) MarshalDocument() ([]byte, error) {
	prefixes := maps.Clone(e.prefixes)
	maps.Copy(prefixes, e.ownPrefixes)
	return json.Marshal(object{"@context": []any{Context, prefixes}, "type": "EPCISDocument", "schemaVersion": "2.0",
		"creationDate": e.fields["eventTime"], "sender": e.sender, "epcisBody": object{"eventList": []any{e.fields}}})
}

// textOf returns a string, number or boolean as text, and "" for anything else.
func textOf(value any) string {
	switch value := value.(type) {
	case string:
		return strings.TrimSpace(value)
	case json.Number:
		return string(value)
	case bool:
		return strconv.FormatBool(value)
	}
	return ""
}

// listOf takes a single value for a list of one, as JSON-LD does.
func listOf(value any) []any {
	if list, ok := value.([]any); ok || value == nil {
		return list
	}
	return []any{value}
}

func memberOf(value any, name string) any {
	o, _ := value.(object)
	return o[name]
}
