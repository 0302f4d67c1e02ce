package httpapi_test

import (
	"compress/gzip"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// replying is a cluster that answers every event alike.
func replying(reply connectors.Reply) *fake {
	return &fake{OnSubmit: func(operators.Event, bool) (connectors.Reply, error) { return reply, nil }}
}

func TestSubmitEvent(t *testing.T) {
	f := replying(connectors.Reply{Outcome: core.OutcomeDeadLetter, Code: "late", DeadLetter: "x-7", Index: 5})
	w := call(t, newHandler(t, f, nil), "POST", "/v1/events",
		`{"id":"k-1","source":"wms","type":"stock.counted","time":"2026-01-01T00:00:00Z","sku":"g","location":"s","quantity":3}`)
	var got struct {
		Outcome, Code string
		DeadLetter    string `json:"dead_letter"`
	}
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || w.Code != 200 {
		t.Fatalf("answer = %d: %s", w.Code, w.Body)
	}
	if got.Outcome != "dead_letter" || got.Code != "late" || got.DeadLetter != "x-7" || w.Header().Get("Anabranch-Index") != "5" {
		t.Errorf("answer = %+v, index %s", got, w.Header().Get("Anabranch-Index"))
	}
	if e := f.Submitted[0]; e.Source != "wms" || e.ID != "k-1" {
		t.Errorf("submitted = %+v; want the body's own id and source", e)
	}
}

func TestBodyForms(t *testing.T) {
	const data, envelope = `"sku":"shirt","location":"dc1","quantity":3`, `"id":"a b","source":"wms","type":"stock.counted"`
	const plain = `{` + envelope + `,` + data + `}`
	var packed strings.Builder
	z := gzip.NewWriter(&packed)
	if _, err := z.Write([]byte(plain)); err != nil || z.Close() != nil {
		t.Fatal("gzip:", err)
	}
	f := replying(connectors.Reply{Outcome: core.OutcomeApplied})
	h := newHandler(t, f, nil)
	for body, headers := range map[string][]string{
		"\ufeff" + plain: {"Content-Type", "application/x-www-form-urlencoded"},
		packed.String():  {"Content-Encoding", "gzip"},
		`{"specversion":"1.0",` + envelope + `,"data":{` + data + `}}`: {"Content-Type", "application/cloudevents+json"},
		`{"id":7,"type":1,` + data + `}`:                               {"ce-specversion", "1.0", "ce-id", "a%20b", "ce-source", "wms", "ce-type", "stock.counted"},
	} {
		f.Submitted = nil
		w := call(t, h, "POST", "/v1/events", body, headers...)
		if e := f.Submitted; w.Code != 200 || len(e) != 1 || e[0].ID != "a b" || e[0].Source != "wms" || e[0].Time == 0 {
			t.Errorf("%v = %d: %s, submitted %+v", headers, w.Code, w.Body, e)
		}
	}
	if w := call(t, h, "POST", "/v1/events", plain, "Content-Encoding", "br"); w.Code != 415 {
		t.Errorf("Brotli = %d: %s; want 415", w.Code, w.Body)
	}
}

const countBody = `{"id":"1","type":"stock.counted","sku":"shirt","location":"dc1","quantity":3}`

func withMembers(members, object string) string { return "{" + members + "," + object[1:] }

type namedAnswer struct {
	Fields []string `json:"unknown_fields"`
	Events []namedAnswer
}

func TestBatchNamesTheFieldsOfEachMember(t *testing.T) {
	h := newHandler(t, replying(connectors.Reply{Outcome: core.OutcomeApplied}), nil)
	w := call(t, h, "POST", "/v1/events", withMembers(`"a":1`, countBody)+"\n"+countBody+"\n"+withMembers(`"b":1,"a":1`, countBody))
	var got namedAnswer
	if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || len(got.Events) != 3 {
		t.Fatalf("answer = %d: %s", w.Code, w.Body)
	}
	var lists []string
	for _, a := range append(got.Events, got) {
		lists = append(lists, strings.Join(a.Fields, " "))
	}
	if want := []string{"a", "", "b a", "a b"}; !slices.Equal(lists, want) {
		t.Errorf("unknown fields of the members and of all = %q; want %q", lists, want)
	}
}
