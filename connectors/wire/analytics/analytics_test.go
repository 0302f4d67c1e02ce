package analytics_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/analytics"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// summariseCall decodes a value, checks its time and lists what is set in its events.
func summariseCall(t *testing.T, d *wire.Decoder, value string) string {
	t.Helper()
	events, _ := wiretest.Collect(d, connectors.RawRecord{Value: []byte(value)})
	var all []string
	for _, e := range events {
		if e.Time.String() != "2026-11-21T09:00:00.5Z" {
			t.Errorf("time of %.200s = %s", value, e.Time)
		}
		var who []event.Identifier
		var words []string
		switch p := e.Payload.Value.(type) {
		case *event.Click:
			who, words = p.Customer, []string{e.Type, e.ID, p.SKU, p.Campaign, p.Category, p.Query, fmt.Sprint(p.Quantity), p.Price.String(), p.Currency}
		case *event.IdentityLinked:
			who, words = p.Identifiers, []string{e.Type, p.Rule, fmt.Sprint(p.Authenticated)}
		default:
			words = []string{e.Reject.Code, wiretest.FieldOf(e.Reject.Fields, wire.FieldAtFault), wiretest.FieldOf(e.Reject.Fields, wire.FieldSentName)}
			if e.Reject.Code == operators.CodeIgnored {
				words = append(words, e.Type)
			}
		}
		for _, id := range who {
			words = append(words, id.Type)
		}
		all = append(all, strings.Join(slices.DeleteFunc(words, func(w string) bool { return strings.Trim(w, "0.") == "" || w == "false" }), " "))
	}
	return strings.Join(all, "; ")
}

// A small record must not make a huge log entry.
func TestProductsOfABatchAreBounded(t *testing.T) {
	d := newDecoder(t)
	call := wiretest.SegmentCall(`"type":"track","event":"Product Added","properties":{"products":[` + strings.Repeat(`{"id":1},`, analytics.MaxSubjects-1) + `{"id":1}]}`)
	for range 2 {
		events, _ := wiretest.Collect(d, connectors.RawRecord{Value: []byte(strings.Repeat(call+"\n", 11))})
		if last := events[len(events)-1].Reject; len(events) != 10*analytics.MaxSubjects+1 || last == nil || last.Code != wire.CodeTooManyItems {
			t.Errorf("%d events, the last %+v; want those of ten calls, then %s", len(events), last, wire.CodeTooManyItems)
		}
	}
}

func newPseudonymiser(t *testing.T) *wire.Pseudonymiser {
	t.Helper()
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	if err != nil {
		t.Fatal(err)
	}
	p, err := wire.NewPseudonymiser(wire.Privacy{Key: key, Region: "CN"})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func newDecoder(t *testing.T) *wire.Decoder {
	return wire.NewDecoder(newPseudonymiser(t), retailwire.Formats()...)
}
