package epcis

import (
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

var (
	offsetPattern = regexp.MustCompile(`^[+-](?:(?:0\d|1[0-3]):[0-5]\d|14:00)$`)
	actions       = []string{event.EPCISAdd, event.EPCISObserve, event.EPCISDelete}
)

// subjects lists by type the members of which an event needs one.
var subjects = map[string][]string{
	"ObjectEvent":         {"epcList", "quantityList", "sensorElementList"},
	"AggregationEvent":    {"childEPCs", "childQuantityList"},
	"AssociationEvent":    {"childEPCs", "childQuantityList"},
	"TransactionEvent":    {"bizTransactionList"},
	"TransformationEvent": {"inputEPCList", "inputQuantityList", "outputEPCList", "outputQuantityList"},
}

// findFault returns the first reason to refuse the event, or nil.
func (e *Event) findFault() *Fault {
	kind, action, id := e.findWord("type"), e.findWord("action"), e.findWord("eventID")
	if subjects[kind] == nil {
		return &Fault{"type", "must be one of " + strings.Join(eventTypes, ", ")}
	}
	if fault := e.checkValue(&eventField, "", e.fields); fault != nil {
		return fault
	}
	hasChildren := kind == "AggregationEvent" || kind == "AssociationEvent"
	hasSubject := slices.ContainsFunc(subjects[kind], func(name string) bool { _, ok := e.fields[name]; return ok })
	switch {
	case !offsetPattern.MatchString(e.findWord("eventTimeZoneOffset")):
		return &Fault{"eventTimeZoneOffset", "is not an offset such as +01:00"}
	case kind != "TransformationEvent" && !slices.Contains(actions, action):
		return &Fault{"action", "must be one of " + strings.Join(actions, ", ")}
	case hasChildren && action != event.EPCISObserve && e.findWord("parentID") == "":
		return &Fault{"parentID", "is missing"}
	case !hasSubject && !(hasChildren && action == event.EPCISDelete) && (id == "" || e.fields["errorDeclaration"] == nil):
		return &Fault{subjects[kind][0], "is missing"}
	case len(id) > maxNameBytes || strings.ContainsRune(id, 0):
		return &Fault{"eventID", "is not a URI of at most 512 bytes"}
	}
	return nil
}

func (e *Event) checkValue(f *field, path string, value any) *Fault {
	o, isObject := value.(object)
	switch {
	case f.form == formOpen:
		return nil
	case value == nil || value == "" && f.name != "errorDeclaration": // an empty one must not pass as its event
		if f.required {
			return &Fault{path, "is missing"}
		}
		return nil
	case f.members == nil:
		return e.checkText(f, path, textOf(value))
	case !isObject:
		return &Fault{path, "is not an object"}
	}
	for i := range f.members {
		member := &f.members[i]
		items := []any{o[member.name]}
		if member.repeated {
			items = listOf(items[0])
		}
		for _, item := range items {
			if fault := e.checkValue(member, strings.TrimPrefix(path+"."+member.name, "."), item); fault != nil {
				return fault
			}
		}
	}
	return nil
}

func (e *Event) checkText(f *field, path, text string) *Fault {
	switch f.form {
	case formTime:
		if t, ok := parseTime(text); !ok || t.Unix() <= 0 {
			return &Fault{path, "is not a timestamp after 1970 with a time zone"}
		}
	case formNumber:
		if _, ok := canonicaliseNumber(text); !ok {
			return &Fault{path, "is not a number"}
		}
	case formURI:
		if !event.IsURI(e.expandPrefix(text)) {
			return &Fault{path, "is neither a code in a known notation nor a URI of at most 512 bytes"}
		}
	}
	if text == "" {
		return &Fault{path, "is not a single value"}
	}
	return nil
}
