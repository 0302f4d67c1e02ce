package epcis

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Query is the conditions of a SimpleEventQuery (EPCIS 2.0 §8.2.7.1).
type Query struct {
	From, Until state.Time // bounds of the event time; 0: none
	conditions  []func(e *Event) bool
	doubts      []*Fault // nil once an event has met the value
}

// Doubt returns the fault of a value that was not understood, unless an event given to
// [Query.Matches] has it. Such values are stored, and must be found as they were sent.
func (q *Query) Doubt() *Fault { return cmp.Or(q.doubts...) }

// doubtUnlessMet notes any doubt about a test, until something passes it.
func doubtUnlessMet[T any](q *Query, name, doubt string, test func(T) bool) func(T) bool {
	if doubt == "" {
		return test
	}
	i := len(q.doubts)
	q.doubts = append(q.doubts, &Fault{name, doubt})
	return func(value T) bool {
		met := test(value)
		if met {
			q.doubts[i] = nil
		}
		return met
	}
}

// parameters lists the fields that each parameter looks at. Its prefix says how.
var parameters = map[string][]string{
	"eventType":                      {"type"},
	"GE_eventTime":                   {"eventTime"},
	"LT_eventTime":                   {"eventTime"},
	"GE_recordTime":                  {"recordTime"},
	"LT_recordTime":                  {"recordTime"},
	"EQ_action":                      {"action"},
	"EQ_bizStep":                     {"bizStep"},
	"EQ_disposition":                 {"disposition"},
	"EQ_persistentDisposition_set":   {"persistentDisposition.set"},
	"EQ_persistentDisposition_unset": {"persistentDisposition.unset"},
	"EQ_readPoint":                   {"readPoint.id"},
	"EQ_bizLocation":                 {"bizLocation.id"},
	"EQ_transformationID":            {"transformationID"},
	"EQ_eventID":                     {"eventID"},
	"MATCH_epc":                      {"epcList", "childEPCs"},
	"MATCH_parentID":                 {"parentID"},
	"MATCH_inputEPC":                 {"inputEPCList"},
	"MATCH_outputEPC":                {"outputEPCList"},
	"MATCH_anyEPC":                   {"epcList", "childEPCs", "parentID", "inputEPCList", "outputEPCList"},
	"MATCH_epcClass":                 {"quantityList.epcClass", "childQuantityList.epcClass"},
	"MATCH_inputEPCClass":            {"inputQuantityList.epcClass"},
	"MATCH_outputEPCClass":           {"outputQuantityList.epcClass"},
	"MATCH_anyEPCClass":              {"quantityList.epcClass", "childQuantityList.epcClass", "inputQuantityList.epcClass", "outputQuantityList.epcClass"},
	"EXISTS_errorDeclaration":        {"errorDeclaration.declarationTime"},
	"GE_errorDeclarationTime":        {"errorDeclaration.declarationTime"},
	"LT_errorDeclarationTime":        {"errorDeclaration.declarationTime"},
	"EQ_errorReason":                 {"errorDeclaration.reason"},
	"EQ_correctiveEventID":           {"errorDeclaration.correctiveEventIDs"},
}

// Parameters lists what [ParseQuery] takes, but for the names that end in a type.
func Parameters() []string { return slices.Sorted(maps.Keys(parameters)) }

// standard spells values outside any document.
var standard = Event{prefixes: standardPrefixes}

// ParseQuery reads parameters, whose alternatives are repeated or joined by | or a comma.
func ParseQuery(values url.Values) (*Query, *Fault) {
	q := &Query{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		condition, fault := q.parseCondition(name, values[name])
		if fault != "" {
			return nil, &Fault{name, fault}
		}
		if condition != nil {
			q.conditions = append(q.conditions, condition)
		}
	}
	return q, nil
}

// parseCondition returns nil for an empty parameter, which the standard takes as left out.
func (q *Query) parseCondition(name string, values []string) (condition func(*Event) bool, fault string) {
	operator, subject, _ := strings.Cut(name, "_")
	if item, kind, ok := strings.Cut(subject, "_"); ok && operator == "EQ" && findField(item+"List").isTypedList() {
		if wanted := splitAlternatives(extensionField, values); wanted != nil {
			test, doubt := matchTyped(findField(item+"List"), kind, wanted)
			condition = doubtUnlessMet(q, name, doubt, test)
		}
		return condition, ""
	}
	paths := parameters[name]
	if paths == nil {
		return nil, "this query parameter is not supported"
	}
	f := findField(paths[0])
	wanted := splitAlternatives(f, values)
	if wanted == nil || operator == "EXISTS" && slices.Equal(wanted, []string{"false"}) {
		return nil, ""
	}
	if f.form == formTime && len(wanted) > 1 {
		return nil, "takes only one value"
	}
	tests := make([]func(string) bool, len(wanted))
	for i, text := range wanted {
		if tests[i], fault = q.parseTest(name, f, text); fault != "" {
			return nil, fault
		}
	}
	passes := func(s string) bool {
		return slices.ContainsFunc(tests, func(test func(string) bool) bool { return test(s) })
	}
	return func(e *Event) bool {
		return slices.ContainsFunc(paths, func(path string) bool { return slices.ContainsFunc(e.findValues(path), passes) })
	}, ""
}

// parseTest makes the test of one alternative.
func (q *Query) parseTest(name string, f *field, text string) (test func(string) bool, fault string) {
	operator, _, _ := strings.Cut(name, "_")
	value, doubt := standard.readValue(f, text), ""
	test = func(s string) bool { return s == value }
	switch _, unknown := f.findTerm(value); {
	case name == "EQ_action" && !slices.Contains(actions, text):
		return nil, "must be one of " + strings.Join(actions, ", ")
	case name == "eventType" && !slices.Contains(eventTypes, text):
		return nil, "must be one of " + strings.Join(eventTypes, ", ")
	case unknown, f.terms != nil && !event.IsURI(value):
		doubt = unknownTerm
	case operator == "GE", operator == "LT":
		t, ok := parseTime(strings.ReplaceAll(text, " ", "+")) // an offset's sign is seldom escaped
		if !ok {
			return nil, "must be a single timestamp with a time zone"
		}
		if bound := map[string]*state.Time{"GE_eventTime": &q.From, "LT_eventTime": &q.Until}[name]; bound != nil {
			*bound = max(1, state.TimeOf(t))
		}
		limit := t.Format(timeLayout)
		return func(s string) bool { return (s >= limit) == (operator == "GE") }, ""
	case operator == "EXISTS" && text != "true":
		return nil, "is neither true nor false"
	case operator == "EXISTS":
		return func(string) bool { return true }, ""
	case operator == "MATCH":
		if test, doubt = matchPattern(text, value); test == nil {
			return nil, doubt
		} else if wildcards.MatchString(text) || joinedCodes.MatchString(text) {
			doubt = "has a value that is neither a single code nor an EPC pattern"
		}
	case f.form == formURI && strings.HasSuffix(text, "*"):
		return nil, "does not accept a wildcard pattern"
	case f.form == formURI:
		if doubt = checkIdentifier(value); identifyObject(value).GTIN != "" || joinedCodes.MatchString(text) {
			doubt = "has a value that does not identify a single location"
		}
	}
	return doubtUnlessMet(q, name, doubt, test), ""
}

// AddRecordTime completes a stored event for an answer.
func AddRecordTime(body []byte, recorded state.Time) []byte {
	return slices.Concat(body[:len(body)-1], []byte(`,"recordTime":"`+recorded.Wall().UTC().Format(timeLayout)+`"}`))
}

// Matches reports whether a result of [AddRecordTime] meets all conditions.
func (q *Query) Matches(body []byte) (bool, error) {
	if len(q.conditions) == 0 {
		return true, nil
	}
	e, fault := parseStored(body)
	if fault != nil {
		return false, fault
	}
	return !slices.ContainsFunc(q.conditions, func(holds func(*Event) bool) bool { return !holds(e) }), nil
}

func parseStored(body []byte) (*Event, *Fault) {
	fields, fault := parseJSON(body)
	return &Event{fields: fields, prefixes: addPrefixes(standardPrefixes, fields["@context"])}, fault
}
