package wire

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
)

const namesAnn = `"identifiers":[{"type":"email","value":"ann@example.org"}]`

func newRecordOf(eventType, members string) connectors.RawRecord {
	return connectors.RawRecord{Value: fmt.Appendf(nil, `{"id":"1","source":"s","time":"2026-11-21T09:00:00Z","type":%q,%s}`, eventType, members)}
}

func TestWordsAreRespelled(t *testing.T) {
	for _, c := range []struct{ eventType, members, sent, usual string }{
		{"location", `"location":"a","channel":%q`, "Own Store", "own_store"},
		{"location", `"location":"a","currency":%q`, " eur", "EUR"},
		{"location", `"location":"a","closed":[%q]`, "Sun", "sun"},
		{"alert.outcome", `"alert":"a","outcome":%q`, "Not met", "not_met"},
		{"traits.changed", namesAnn + `,"traits":[{"trait":"life_stage","value":%q}]`, " Parent", "parent"},
		{"policy.published", `"name":"actions","actions":{"rules":[{"on":[%q]}]}`, "Tried On", "tried_on"},
	} {
		got := wiretest.Decode(t, newDecoder(t), newRecordOf(c.eventType, fmt.Sprintf(c.members, c.sent)))
		want := wiretest.Decode(t, newDecoder(t), newRecordOf(c.eventType, fmt.Sprintf(c.members, c.usual)))
		if got.Reject != nil || !reflect.DeepEqual(got.Payload.Value, want.Payload.Value) {
			t.Errorf("%s with %q = %+v, %+v; want %+v", c.eventType, c.sent, got.Payload.Value, got.Reject, want.Payload.Value)
		}
	}
}

// Conditions and segments may hold the sender's spelling, and below feature.Spellings they compare it exactly.
func TestOpenFieldsKeepTheirSpelling(t *testing.T) {
	for _, c := range []struct{ eventType, members, sent string }{
		{"consent.changed", namesAnn + `,"granted":false,"purpose":"marketing","medium":%q`, "Email"},
		{"location", `"location":"a","kind":%q`, "Warehouse"},
		{"staff", `"staff":"a","role":%q`, "Guide"},
		{"feedback.given", `"kind":%q`, "Complaint"},
	} {
		got := wiretest.Decode(t, newDecoder(t), newRecordOf(c.eventType, fmt.Sprintf(c.members, c.sent))).Payload.Value
		if !strings.Contains(fmt.Sprint(got), c.sent) {
			t.Errorf("%s with %q = %+v; want that spelling", c.eventType, c.sent, got)
		}
	}
}

func TestUnknownWordsAreTold(t *testing.T) {
	for _, c := range []struct{ eventType, members, want string }{
		{"consent.changed", namesAnn + `,"granted":false,"purpose":"Marketing","medium":""`, ""},
		{"consent.changed", namesAnn + `,"granted":false,"purpose":"newsletter","medium":"SMS","x":1`, "purpose=newsletter medium=SMS x"},
		{"consent.changed", namesAnn + `,"granted":false,"purpose":"ann@example.org"`, "purpose=" + Hidden},
		{"consent.changed", `"identifiers":[{"type":"E-Mail","value":"a@b.de"}],"granted":true,"purpose":"marketing"`, "identifiers[].type=e-mail"},
		{"location", `"location":"a","kind":"outlet"`, "kind=outlet"},
		{"consent.changed", namesAnn + `,"granted":false,"purpose":"All","medium":"*"`, ""},
		{"consent.changed", namesAnn + `,"granted":true,"purpose":"marketing","medium":"all"`, "medium=all"},
		{"subject.erased", `"identifiers":[{"type":"account","value":"no"},{"type":"loyalty","value":"7"}]`, "identifiers[].value=no"},
		{"feedback.given", `"kind":"idea"`, ""},
	} {
		if got := listUnknown(t, newRecordOf(c.eventType, c.members)); got != c.want {
			t.Errorf("%s with %s tells %q; want %q", c.eventType, c.members, got, c.want)
		}
	}
	if got, isWord := ExplainUnknown("consent.changed", "purpose=newsletter"); !isWord || !strings.Contains(got, "not one of marketing, ") {
		t.Errorf("ExplainUnknown() = %q, %t; want the purposes", got, isWord)
	}
}

func TestWithdrawalReachesTheKnownType(t *testing.T) {
	d := newDecoder(t)
	events, _ := wiretest.Collect(d, newRecordOf("consent.changed", `"identifiers":[{"type":"E-Mail","value":"Ann@example.org"}],"granted":false,"purpose":"marketing"`))
	want, _ := d.privacy.Pseudonym("email", "ann@example.org")
	if got := events[len(events)-1].Payload.Value.(*event.ConsentChanged).Identifiers[0]; got.Type != "email" || got.Value != want {
		t.Errorf("the last withdrawal is of %+v; want email %s", got, want)
	}
}

func TestCheckWord(t *testing.T) {
	location, reader := kindsByName["location"].root, kindsByName["reader"].root
	for _, c := range []struct {
		field   *Field
		value   string
		isTaken bool
	}{
		{location.Member("channel"), "Own Store", true}, {location.Member("channel"), "web", false},
		{location.Member("currency"), "eur", true}, {location.Member("currency"), "euro", false},
		{location.Member("kind"), "outlet", true}, {reader.Member("role"), "door", false},
	} {
		if got := c.field.CheckWord(c.value); (got == "") != c.isTaken {
			t.Errorf("%s.CheckWord(%q) = %q; want it taken: %t", c.field.Name, c.value, got, c.isTaken)
		}
	}
}
