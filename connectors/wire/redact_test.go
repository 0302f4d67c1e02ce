package wire_test

import (
	"encoding/json"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func marshalRedacted(t *testing.T, message state.Visitable) string {
	t.Helper()
	text, err := wire.MarshalJSON(wire.Redact(message))
	if err != nil || !json.Valid(text) {
		t.Fatalf("%T is written as %s, %v", message, text, err)
	}
	return string(text)
}

// member has personal fields of every kind, and a field without tags.
type member struct {
	_     operators.Input `type:"member"`
	Card  string          `v:"card" privacy:"pseudonym"`
	Note  string          `v:"note" privacy:"remark"`
	Born  state.Time      `v:"born"`
	Age   int64           `v:"age"`
	Photo []byte          `v:"photo"`
	Inner state.Nested
}

func (m *member) Visit(v state.Visitor) {
	v.String("card", &m.Card)
	v.String("note", &m.Note)
	v.Time("born", &m.Born)
	v.Int("age", &m.Age)
	v.Bytes("photo", &m.Photo)
	v.Nested("inner", m.Inner.Value, &m.Inner.Raw)
}

func TestRedact(t *testing.T) {
	pseudonym := strings.Repeat("cd", 16)
	buyer := []event.Identifier{{Type: "phone", Value: pseudonym}, {Type: "email", Value: "ann@example.org"}}
	lines := []event.Line{{Line: 1, SKU: "coat", Quantity: 2, UnitPrice: 1_500_000}}
	for _, test := range []struct {
		message state.Visitable
		wants   []string
	}{
		{&event.OrderPlaced{Order: "O-1", Customer: buyer, Lines: lines, PaymentToken: pseudonym}, []string{
			`"order":"O-1"`, `{"line":1,"sku":"coat","quantity":2,"unit_price":"1.50"`, `"payment_token":"cdcdcd"`,
			`{"type":"phone","value":"cdcdcd"`, `{"type":"email","value":"(hidden)"`, `"channel":""`}},
		{&event.OrderShipped{Order: "ann@example.org", Carrier: "dhl", TrackingNumber: "1Z99"}, []string{
			`"order":"(hidden)"`, `"carrier":"dhl"`, `"tracking_number":"(hidden)"`}},
		{&event.Destination{Lat: 52_500_000, Lon: 1, Region: "north"}, []string{
			`{"lat":"(hidden)","lon":"(hidden)","region":"north"`}},
		{&event.Beacon{Beacon: "card:" + pseudonym}, []string{`"beacon":"card:cdcdcd"`}},
		{&event.PolicyPublished{Author: "ann", Allocation: &event.AllocationPolicy{SafetyStock: 3}}, []string{
			`"author":"(hidden)"`, `"safety_stock":3`}},
		{&event.CandidateUpdated{Identifier: "phone:" + pseudonym, Time: 1,
			Fields: []event.DescribedField{{Field: "name", Text: pseudonym}}}, []string{
			`"identifier":"(hidden)"`, `"time":"(hidden)"`, `"text":"(hidden)"`}},
		{&member{Card: "A17", Note: "x", Born: 1, Age: 40, Photo: []byte{1}, Inner: state.Nested{Value: &lines[0]}}, []string{
			`{"card":"(hidden)","note":"(hidden)","born":"(hidden)","age":"(hidden)","photo":"(hidden)","inner":"(hidden)"}`}},
	} {
		got := marshalRedacted(t, test.message)
		for _, want := range test.wants {
			if !strings.Contains(got, want) || strings.Contains(got, pseudonym[:8]) {
				t.Errorf("%T is shown as %s; want %s, and no long pseudonym", test.message, got, want)
			}
		}
	}
}

func TestRedactKeepsTheFieldsOfEveryInput(t *testing.T) {
	for _, newEvent := range event.Inputs {
		want, err := wire.MarshalJSON(newEvent())
		if got := marshalRedacted(t, newEvent()); err != nil || got != string(want) {
			t.Errorf("an empty %T is shown as %s; want %s, %v", newEvent(), got, want, err)
		}
	}
}
