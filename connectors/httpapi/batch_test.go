package httpapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

func TestBatch(t *testing.T) {
	seen := map[string]bool{}
	h := newHandler(t, &fake{OnSubmit: func(e operators.Event, _ bool) (connectors.Reply, error) {
		switch {
		case e.Reject != nil:
			return connectors.Reply{Outcome: core.OutcomeDeadLetter, Code: e.Reject.Code}, nil
		case e.ID == "x":
			return connectors.Reply{}, connectors.ErrUnavailable
		case seen[e.ID]:
			return connectors.Reply{Outcome: core.OutcomeDuplicate}, nil
		}
		seen[e.ID] = true
		return connectors.Reply{Outcome: core.OutcomeApplied}, nil
	}}, nil)
	for _, tt := range []struct{ ids, want string }{
		{strings.Repeat("a,", 1000) + "a", "413 { too_large []}"},
		{"a,,a", "200 {dead_letter id_missing [{applied} {dead_letter} {duplicate}]}"},
		{",variant/44", "200 {dead_letter id_missing [{dead_letter} {applied}]}"},
		{"b,x,c", "504 { outcome_unknown []}"},
		{"b,c", "200 {applied  [{duplicate} {applied}]}"},
	} {
		var body strings.Builder
		for id := range strings.SplitSeq(tt.ids, ",") {
			fmt.Fprintf(&body, `{"id":%q,"type":"cart.viewed"}`+"\n", id)
		}
		w := call(t, h, "POST", "/v1/events", body.String(), "Content-Type", "application/x-ndjson")
		var got struct {
			Outcome, Code string
			Events        []struct{ Outcome string }
		}
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || fmt.Sprint(w.Code, got) != tt.want {
			t.Errorf("batch %.20s = %d: %s; want %s", tt.ids, w.Code, w.Body, tt.want)
		}
	}
}

// Each forecast here waits for a group that can't be read.
func TestSlowForecastsPreventNoEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const timeout, events = 8 * time.Second, 20
		domain := &httpapi.Domain{
			Declares:  func(state.Visitable) bool { return false },
			Matches:   func(*topology.Plan) bool { return false },
			NewPolicy: func(*topology.Plan, *backend.Stages) access.Policy { return access.Closed{} },
			Forecast: func(ctx context.Context, _ *backend.Stages, _ []operators.Event, end time.Time) httpapi.Forecast {
				ctx, cancel := context.WithDeadline(ctx, end)
				defer cancel()
				<-ctx.Done()
				return httpapi.Forecast{Detail: "unchecked"}
			},
		}
		cluster := &fake{OnSubmit: func(operators.Event, bool) (connectors.Reply, error) {
			return connectors.Reply{Outcome: core.OutcomeApplied}, nil
		}}
		h := newHandler(t, cluster, func(c *httpapi.Config) {
			c.Timeout, c.Features = timeout, []httpapi.Feature{{Domain: domain}}
		})
		body, began := strings.Repeat(`{"id":"a","type":"cart.viewed"}`+"\n", events), time.Now()
		w := call(t, h, "POST", "/v1/events", body, "Content-Type", "application/x-ndjson")
		if w.Code != 200 || strings.Count(w.Body.String(), `{"outcome":"applied","detail":"unchecked"}`) != events {
			t.Errorf("batch = %d %s; want each event applied, with the forecast's note", w.Code, w.Body)
		}
		if took := time.Since(began); took != timeout/4 {
			t.Errorf("the batch took %s; want %s", took, timeout/4)
		}
	})
}

func TestReadersReports(t *testing.T) {
	var got []string
	h := newHandler(t, &fake{OnSubmit: func(e operators.Event, _ bool) (connectors.Reply, error) {
		if set, ok := e.Payload.Value.(*event.TagsRead); ok {
			got = append(got, fmt.Sprint(set.Reader, "/", set.Session, "/", set.Folded))
		} else {
			got = append(got, e.Reject.Code)
		}
		return connectors.Reply{Outcome: core.OutcomeApplied}, nil
	}}, nil)
	for _, tt := range []struct{ query, header, value, body, want string }{
		{"?reader=hh+1&session=s", "Content-Type", "application/json", `{"tagData":[{"tagID":"AB"},{"tagID":"?"},{"tagID":"CD"}]}`, "200 [hh 1/s/2 tag_invalid]"},
		{"", "Reader", "fx", `[{"data":{"idHex":"ab"},"type":"SIMPLE"}]`, "200 [fx//1]"},
		{"", "Content-Type", "application/x-www-form-urlencoded", `reader_name=sw&field_names=epc&field_values=AB`, "200 [sw//1]"},
		{"?reader=r700", "Content-Type", "application/json", `[]`, "200 [ignored]"},
		{"", "Content-Type", "application/json", `{"tagData":["AB","CD"]}`, "422 []"},
	} {
		got = nil
		if w := call(t, h, "POST", "/v1/events"+tt.query, tt.body, tt.header, tt.value); fmt.Sprint(w.Code, got) != tt.want {
			t.Errorf("%s = %d %v: %s; want %s", tt.body, w.Code, got, w.Body, tt.want)
		}
	}
}

func TestWebhookOfTenThousandEvents(t *testing.T) {
	var taken atomic.Int64
	h := newHandler(t, &fake{OnSubmit: func(e operators.Event, _ bool) (connectors.Reply, error) {
		if set, ok := e.Payload.Value.(*event.TagsRead); ok {
			taken.Add(set.Folded)
		} else {
			taken.Add(1)
		}
		return connectors.Reply{Outcome: core.OutcomeApplied}, nil
	}}, nil)
	const tag = "3034257BF7194E400000%04[1]X"
	wordy := `"timestamp":"2026-11-21T09:00:03.944189383Z","more":[` + strings.Repeat("1234,", 30) + `0]`
	for _, tt := range []struct{ around, member, between, want string }{
		{`[%s]`, `{` + wordy + `,"tagInventoryEvent":{"epc":"MDQle_cZTkAA%04X"}}`, ",", "200 10000"},
		{`%s`, `{` + wordy + `,"data":{"idHex":"` + tag + `"}}`, "\n", "200 10000"},
		{`{"tag_reads":[%s]}`, `{` + wordy + `,"epc":"` + tag + `"}`, ",", "200 10000"},
		{`field_names=epc,tid&field_values=%s`, tag + "," + strings.Repeat("E2", 40), "%0A", "200 10000"},
		{`[%s]`, `{"id":"%[1]d","type":"tag.read",` + wordy + `,"epc":"` + tag + `","reader":"r","antenna":1}`, ",", "200 10000"},
		{`[%s]`, `{"epc":"?%d"}`, ",", "200 10000"},
		{`[%s]`, `{"eventNum":%d,"antennaActivationEvent":{"antennaPort":1},` + wordy + `}`, ",", "200 1"},
		{`[%s]`, `{"id":"%d","type":"cart.viewed",` + wordy + `}`, ",", "413 0"},
		{`[%s]`, `{"epc":"` + tag + `","tid":"` + strings.Repeat("E2", 420) + `"}`, ",", "413 0"},
	} {
		members := make([]string, 10_000)
		for i := range members {
			members[i] = fmt.Sprintf(tt.member, i)
		}
		taken.Store(0)
		w := call(t, h, "POST", "/v1/events?reader=r", fmt.Sprintf(tt.around, strings.Join(members, tt.between)))
		if got := fmt.Sprint(w.Code, taken.Load()); got != tt.want {
			t.Errorf("%s of %s = %s: %.200s; want %s", tt.around, members[0], got, w.Body, tt.want)
		}
	}
}
