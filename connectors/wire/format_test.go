package wire

import (
	"bytes"
	"errors"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// TestForeignFormsShowNobody: what leaves Decode names people by pseudonyms only.
func TestForeignFormsShowNobody(t *testing.T) {
	d := newDecoder(t)
	for _, value := range []string{wiretest.SegmentViewed, wiretest.REES46View, strings.Replace(wiretest.REES46View, "view", "purchase", 1), strings.Replace(wiretest.REES46View, "33.20", "x", 1)} {
		out := outside(t, wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(value)}))
		for _, secret := range []string{"anon-77", "u-1\"", "dev-9", "wang@example.org", "13800138000", "a@b.example", "s-4", "554748717", "9333dfbd"} {
			if bytes.Contains(out, []byte(secret)) {
				t.Errorf("%s is in %s", secret, out)
			}
		}
	}
}

// FuzzForeignForms: rows and Segment documents give events or a mark, the same
// each time.
func FuzzForeignForms(f *testing.F) {
	f.Add([]byte(wiretest.REES46View))
	f.Add([]byte(strings.Replace(wiretest.REES46View, "view", "purchase", 1)))
	f.Add([]byte(wiretest.SegmentViewed))
	for _, form := range wiretest.SnowplowForms("com.snowplowanalytics.snowplow/add_to_cart", `{"sku":"A"}`) {
		f.Add([]byte(form))
	}
	f.Add([]byte(`{"type":"track","event":"track","properties":{"products":[{"sku":1}]},"context":{"page":[],"traits":3}}`))
	d := newDecoder(f)
	f.Fuzz(func(t *testing.T, value []byte) {
		for _, header := range [][]connectors.Header{nil, {{Key: "content-type", Value: []byte("text/csv")}}} {
			r := connectors.RawRecord{Value: value, Headers: header}
			first, mark := wiretest.Collect(d, r)
			again, _ := wiretest.Collect(d, r)
			if !reflect.DeepEqual(first, again) || (mark.Time == 0) != (len(first) > 0) {
				t.Fatalf("Decode = %+v, %v, then %+v", first, mark, again)
			}
		}
	})
}

func TestOwnEventsAskNoFormat(t *testing.T) {
	var asked []string
	ask := func(part string) bool {
		asked = append(asked, part)
		return false
	}
	d := NewKeylessDecoder(Format{
		Text:       &Translator{Matches: func(string, []byte) bool { return ask("text") }},
		DecodeCall: func(Record, []byte) (operators.Event, bool) { return operators.Event{}, ask("call") },
		Documents: &DocumentFormat{
			MatchesXML:    func([]byte) bool { return ask("XML") },
			MatchesObject: func(*document.Document, uint32) bool { return ask("object") },
		},
	})
	for value, want := range map[string]string{
		counted: "", "[" + counted + "]": "", counted + "\n" + counted: "", structured: "",
		"a,b": "XML text", `{"type":"track"}`: "call object", `{"type":"order.paid"}`: "object",
	} {
		asked = nil
		d.Unmarshal("", []byte(value))
		if strings.Join(asked, " ") != want {
			t.Errorf("Decode(%s) asks %q; want %q", value, asked, want)
		}
	}
}

func TestCheckFormats(t *testing.T) {
	for name, newEvent := range map[string]func() state.Visitable{
		TypeTagsRead:     func() state.Visitable { return new(event.TagsRead) },
		event.TypeEPCIS:  func() state.Visitable { return new(event.EPCISEvent) },
		"voucher.issued": func() state.Visitable { return new(voucher) },
	} {
		with, without := newDecoder(t), NewKeylessDecoder()
		plan := planOf(newEvent, name)
		if err := errors.Join(with.AddInputs(plan), without.AddInputs(plan), with.CheckFormats()); err != nil {
			t.Errorf("%s with the formats: %v", name, err)
		}
		if err, needsFormat := without.CheckFormats(), name != "voucher.issued"; (err != nil) != needsFormat {
			t.Errorf("CheckFormats(%s without formats) = %v; want an error: %t", name, err, needsFormat)
		}
	}
}

func TestRejectsNameTheirSubjectAndNobody(t *testing.T) {
	d := newDecoder(t)
	const who = `"userId":"someone","traits":{"email":"someone@example.org"},`
	const ours = `"id":"1","source":"s","time":"2026-11-21T09:00:00Z",`
	for members, want := range map[string]string{
		`"type":"track","event":"Order Completed"`:                                                  `"Order Completed" is not applied: orders`,
		`"type":"track","event":"Video Played"`:                                                     `"Video Played" is not applied`,
		`"type":"track","event":"Mailed someone@example.org"`:                                       `"track" is not applied`,
		`"type":"page","name":"someone"`:                                                            `"page" is not applied`,
		`"type":"track","event":"product added"`:                                                    `sku: a required field is absent, null or empty (event "product added")`,
		ours + `"type":"Order Placed"`:                                                              `type "Order Placed"`,
		ours + `"type":"someone@example.org"`:                                                       `type: `,
		ours + `"type":"beacon.ping","device":"someone","beacon":{"uuid":"b1","major":1,"minor":7}`: `(beacon "b1/1/7")`,
		ours + `"type":"beacon.ping","device":"someone","beacon":{"namespace":"n","instance":"i"}`:  `(beacon "n/i")`,
		ours + `"type":"tag.read","epc":"3034257BF7194E4000001A85"`:                                 `(epc "3034257BF7194E4000001A85")`,
	} {
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(wiretest.SegmentCall(who + members))})
		if e.Reject == nil {
			t.Fatalf("%s is accepted", members)
		}
		if _, got := ExplainReject(e.Reject); !strings.Contains(got, want) || bytes.Contains(outside(t, e), []byte("someone")) {
			t.Errorf("%s = %s, %+v; want %s and no person", members, got, e.Reject.Fields, want)
		}
	}
}
