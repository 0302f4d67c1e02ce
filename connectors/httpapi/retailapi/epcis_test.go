package retailapi_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
)

// repository is a cluster that runs the real operators.
type repository struct {
	fake
	lock sync.Mutex // guards rig, which a capture uses concurrently
	rig  *operatortest.Rig
}

func (r *repository) Submit(_ context.Context, e operators.Event, _ bool) (connectors.Reply, error) {
	r.lock.Lock()
	defer r.lock.Unlock()
	_, err := r.rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID, Time: e.Time})
	return connectors.Reply{Outcome: core.OutcomeApplied}, err
}

func (r *repository) Ask(_ context.Context, stage, query, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
	r.lock.Lock()
	defer r.lock.Unlock()
	answer, err := r.rig.Query(stage, query, key, q)
	if answer == nil && err == nil {
		err = connectors.ErrNotFound
	}
	return answer, 1, err
}

func serveRepository(t *testing.T, timeout time.Duration) http.Handler {
	rig, err := operatortest.NewRig(newPlan(t), state.TimeOf(time.Now()))
	if err != nil {
		t.Fatal(err)
	}
	return newHandler(t, nil, func(c *httpapi.Config) { c.Cluster, c.Timeout = &repository{rig: rig}, timeout })
}

// makeEPCISEvent returns the event urn:N, which happens at second 2N.
func makeEPCISEvent(n int, more string) string {
	return fmt.Sprintf(`{"type":"ObjectEvent","eventID":"urn:%d","eventTime":"2020-01-01T00:%02d:%02dZ","eventTimeZoneOffset":"+00:00",
		"action":"ADD","epcList":["urn:x:%d"]%s}`, n, n/30, n%30*2, n%100, more)
}

func makeEPCISDocument(events ...string) string {
	return `{"type":"EPCISDocument","epcisBody":{"eventList":[` + strings.Join(events, ",") + `]}}`
}

// listEventIDs follows a query through all its pages.
func listEventIDs(t *testing.T, h http.Handler, path string) (ids []string) {
	t.Helper()
	for path != "" {
		w := call(t, h, "GET", path, "")
		var doc struct {
			EPCISBody struct {
				QueryResults struct {
					ResultsBody struct{ EventList []struct{ EventID string } }
				}
			}
		}
		if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil || w.Code != http.StatusOK {
			t.Fatalf("GET %s = %d %s (%v)", path, w.Code, w.Body, err)
		}
		for _, e := range doc.EPCISBody.QueryResults.ResultsBody.EventList {
			ids = append(ids, e.EventID)
		}
		path, _, _ = strings.Cut(strings.TrimPrefix(w.Header().Get("Link"), "<"), ">")
	}
	return ids
}

func TestEPCISPaging(t *testing.T) {
	var events, all []string
	for n := range 320 {
		events, all = append(events, makeEPCISEvent(n, "")), append(all, fmt.Sprint("urn:", n))
	}
	reversed := slices.Clone(all)
	slices.Reverse(reversed)
	for timeout, queries := range map[time.Duration]map[string][]string{
		time.Minute: {
			"": all, "perPage=1000": all, "orderBy=eventTime&perPage=290": reversed,
			"orderDirection=DESC&eventCountLimit=40":                                        reversed[:40],
			"GE_eventTime=2020-01-01T00:09:58Z&LT_eventTime=2020-01-01T00:10:04Z&perPage=1": all[299:302],
		},
		time.Nanosecond: {"MATCH_epc=urn:x:5|urn:x:7&GE_eventTime=2020-01-01T00:09:00Z": {"urn:305", "urn:307"}}, // pages end early
	} {
		h := serveRepository(t, timeout)
		call(t, h, "POST", "/v1/epcis/capture", makeEPCISDocument(events...))
		for query, want := range queries {
			if got := listEventIDs(t, h, "/v1/epcis/events?"+query); !slices.Equal(got, want) {
				t.Errorf("events?%s = %v; want %v", query, got, want)
			}
		}
	}
}

func TestEPCISErrorBehaviour(t *testing.T) {
	for behaviour, want := range map[string]int{"": 0, "proceed": 1} {
		for _, fault := range []string{`,"action":"MOVE"`, `,"eventTime":"2999-01-01T00:00:00Z"`} {
			h := serveRepository(t, 0)
			w := call(t, h, "POST", "/v1/epcis/capture", makeEPCISDocument(makeEPCISEvent(1, ""), makeEPCISEvent(2, fault)), "GS1-Capture-Error-Behaviour", behaviour)
			job := call(t, h, "GET", w.Header().Get("Location"), "").Body.String()
			if w.Code != http.StatusAccepted || !strings.Contains(job, `"success":false`) || !strings.Contains(job, "eventList[1]") {
				t.Errorf("capture with %s = %d, job %s; want 202 and the fault", fault, w.Code, job)
			}
			if got := listEventIDs(t, h, "/v1/epcis/events"); len(got) != want {
				t.Errorf("behaviour %q captured %v; want %d events", behaviour, got, want)
			}
		}
	}
}

func TestEPCISEventByID(t *testing.T) {
	h, large := serveRepository(t, 0), `,"ilmd":{"x:y":[`+strings.Repeat("1234,", 20_000)+`1]}`
	w := call(t, h, "POST", "/v1/epcis/events", makeEPCISEvent(1, large), "Content-Type", "application/ld+json")
	if w.Code != http.StatusCreated {
		t.Fatalf("POST = %d %s", w.Code, w.Body)
	}
	call(t, h, "POST", "/v1/epcis/events", makeEPCISEvent(1, large+`,"errorDeclaration":{"declarationTime":"2020-02-01T00:00:00Z"}`))
	for _, path := range []string{w.Header().Get("Location"), "/v1/epcis/events/urn:1"} {
		if got := listEventIDs(t, h, path); len(got) != 2 {
			t.Errorf("GET %s = %v; want the event and its declaration", path, got)
		}
	}
}

func TestEPCISRefusals(t *testing.T) {
	h := serveRepository(t, 0)
	for _, c := range []struct {
		method, path, body string
		status             int
		names              string
	}{
		{"GET", "/events?WD_readPoint=x", "", 400, "WD_readPoint"},
		{"GET", "/events?GE_eventTime=today", "", 400, "GE_eventTime"},
		{"GET", "/events?orderBy=recordTime", "", 400, "orderBy"},
		{"GET", "/events?nextPageToken=AAAA", "", 400, "nextPageToken"},
		{"GET", "/events/urn:1", "", 404, "NoSuchNameException"},
		{"GET", "/capture/1", "", 404, "NoSuchNameException"},
		{"POST", "/events", makeEPCISEvent(1, `,"action":7`), 400, "action"},
		{"POST", "/capture", `{"id":"1","source":"s","time":"2020-01-01T00:00:00Z","type":"product","sku":"x"}`, 400, "ValidationException"},
		{"POST", "/capture", `<EPCISDocument><`, 400, "XML"},
		{"POST", "/capture", strings.Repeat(" ", 2<<20), 413, "CaptureLimitExceededException"},
		{"GET", "/events?perPage=0", "", 400, "QueryParameterException"},
		{"GET", "/events?orderDirection=desc", "", 400, "QueryParameterException"},
		{"GET", "/events?MATCH_epc=shirt", "", 400, "QueryParameterException"},
		{"GET", "/queries", "", 404, "NoSuchNameException"},
	} {
		if w := call(t, h, c.method, "/v1/epcis"+c.path, c.body); w.Code != c.status || !strings.Contains(w.Body.String(), c.names) {
			t.Errorf("%s %s = %d %s; want %d with %s", c.method, c.path, w.Code, w.Body, c.status, c.names)
		}
	}
}

func TestEPCISEventIDs(t *testing.T) {
	const other = `,"action":"OBSERVE"`
	h := serveRepository(t, 0)
	call(t, h, "POST", "/v1/epcis/capture", makeEPCISDocument(makeEPCISEvent(1, ""), makeEPCISEvent(1, `,"eventID":"urn:twin"`)))
	for _, id := range []string{"urn:1", "urn:twin"} {
		if got := listEventIDs(t, h, "/v1/epcis/events/"+id); !slices.Equal(got, []string{id}) {
			t.Errorf("events/%s = %v; want that one", id, got)
		}
	}
	for more, want := range map[string]int{"": http.StatusCreated, other: http.StatusConflict} {
		w := call(t, h, "POST", "/v1/epcis/events", makeEPCISEvent(1, more))
		if w.Code != want || strings.Contains(w.Body.String(), "ResourceAlreadyExistsException") != (more != "") {
			t.Errorf("POST again with %q = %d %s; want %d", more, w.Code, w.Body, want)
		}
	}
	job := call(t, h, "POST", "/v1/epcis/capture", makeEPCISDocument(makeEPCISEvent(2, ""), makeEPCISEvent(2, other))).Body.String()
	if got := listEventIDs(t, h, "/v1/epcis/events"); len(got) != 2 || !strings.Contains(job, "eventList[1]: an event with different content") {
		t.Errorf("one eventID twice in a document: job %s, stored %v; want the second refused and nothing new", job, got)
	}
}

func TestEPCISUnknownStep(t *testing.T) {
	h := serveRepository(t, 0)
	call(t, h, "POST", "/v1/policies", `{"name":"stock","stock":{"epcis":{"sources":["wms"]}}}`)
	document := makeEPCISDocument(makeEPCISEvent(1, ""), makeEPCISEvent(2, `,"bizStep":"checked"`))
	if job := call(t, h, "POST", "/v1/epcis/capture", document, "Ce-Source", "wms").Body.String(); !strings.Contains(job, "eventList[1]: bizStep") {
		t.Errorf("job of a source that is booked = %s; want the step refused", job)
	}
	if w := call(t, h, "GET", "/v1/epcis/events?EQ_bizStep=checked", ""); w.Code != http.StatusBadRequest || listEventIDs(t, h, "/v1/epcis/events") != nil {
		t.Errorf("query of a word that no event has = %d %s; want 400 and nothing stored", w.Code, w.Body)
	}
	call(t, h, "POST", "/v1/epcis/capture", document)
	if got := listEventIDs(t, h, "/v1/epcis/events?EQ_bizStep=checked"); !slices.Equal(got, []string{"urn:2"}) {
		t.Errorf("events of another source = %v; want urn:2", got)
	}
}

func TestEPCISHeaders(t *testing.T) {
	const link = "https://id.gs1.org/01/04012345111118/21/7"
	h := serveRepository(t, 0)
	call(t, h, "POST", "/v1/epcis/capture", makeEPCISDocument(makeEPCISEvent(1, `,"epcList":["urn:epc:tag:sgtin-96:1.4012345.011111.7"]`),
		makeEPCISEvent(2, `,"epcList":["`+link+`"]`)), "Accept", "application/xml")
	for _, c := range []struct {
		path, header, value string
		status              int
		want                string // in the content type or the body
	}{
		{"/events/urn:1", "GS1-EPC-Format", "Always_GS1_Digital_Link", 200, link},
		{"/events?perPage=1", "GS1-EPC-Format", "Always_EPC_URN", 200, "urn:epc:id:sgtin:4012345.011111.7"},
		{"/events", "GS1-EPC-Format", "Always_EPC_URN", 406, "NotAcceptableException"},
		{"/events", "GS1-EPC-Format", "Never_Translates", 200, "urn:epc:tag:"},
		{"/events", "GS1-EPC-Format", "hex", 400, "QueryParameterException"},
		{"/events", "Accept", "application/json;q=0.5, application/ld+json", 200, "application/ld+json"},
		{"/events", "Accept", "text/html, *; q=.2, */*; q=.2", 200, "application/json"},
		{"/events", "Accept", "application/xml", 406, "NotAcceptableException"},
	} {
		w := call(t, h, "GET", "/v1/epcis"+c.path, "", c.header, c.value)
		if got := w.Header().Get("Content-Type") + w.Body.String(); w.Code != c.status || !strings.Contains(got, c.want) {
			t.Errorf("GET %s with %s: %s = %d %s; want %d with %s", c.path, c.header, c.value, w.Code, got, c.status, c.want)
		}
	}
	got := call(t, h, "POST", "/v1/epcis/capture", strings.Repeat(" ", 2<<20)).Header()
	if got.Get("GS1-EPCIS-Capture-Limit") != "10000" || got.Get("GS1-EPCIS-Capture-File-Size-Limit") != "1048576" {
		t.Errorf("headers of too large a capture = %v; want both limits", got)
	}
	w := call(t, h, "OPTIONS", "/v1/epcis/capture", "")
	if got = w.Header(); w.Code != http.StatusNoContent || got.Get("Allow") != "POST, OPTIONS" || got.Get("GS1-EPCIS-Capture-Limit") != "10000" {
		t.Errorf("OPTIONS = %d %v; want 204 with the methods and limits", w.Code, got)
	}
}
