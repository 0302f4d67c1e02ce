package httpapi_test

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// record is a decision as it is watched.
func record(id string) *operators.Record {
	return &operators.Record{Topic: "allocations", Type: "allocation.decided", ID: id, Key: "W-1", Number: 1,
		Payload: state.Nested{Value: &event.AllocationDecided{Order: "W-1", Because: "two\nlines"}}}
}

func TestLive(t *testing.T) {
	f := &fake{Watched: make(chan connectors.Watched, 4)}
	address, stop := serve(t, newHandler(t, f, nil))
	resp, err := http.Get(address + "/v1/live?types=allocation.decided")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if ct := resp.Header.Get("Content-Type"); ct != "text/event-stream" {
		t.Fatalf("content type = %q", ct)
	}
	other := record("d-0")
	other.Type = "stock.level"
	f.Watched <- connectors.Watched{Record: other}
	f.Watched <- connectors.Watched{Record: record("d-1")}
	f.Watched <- connectors.Watched{Record: record("d-9"), Lost: 7}
	got := readUntil(t, bufio.NewReader(resp.Body), "id: d-9\n")
	for _, want := range []string{"id: d-1\nevent: allocation.decided\ndata: {", `"order":"W-1"`, "event: lost\ndata: {\"records\":7}\n\nid: d-9\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("feed lacks %q:\n%s", want, got)
		}
	}
	if strings.Contains(got, "d-0") {
		t.Errorf("feed has a type that was not asked for:\n%s", got)
	}
	// An open feed must not hold the server up: one that did would be cut off.
	if err := stop(); err != nil {
		t.Errorf("stop = %v; want an orderly one", err)
	}
	if _, err := io.ReadAll(resp.Body); err != nil {
		t.Errorf("feed ended with %v; want an orderly end", err)
	}
}

func TestLiveTombstoneNamesItsKey(t *testing.T) {
	f := &fake{Watched: make(chan connectors.Watched, 2)}
	address, _ := serve(t, newHandler(t, f, nil))
	resp, err := http.Get(address + "/v1/live")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	f.Watched <- connectors.Watched{Record: &operators.Record{Topic: "stock-levels", Type: "stock.level_deleted",
		ID: "d-1", Key: "mug/harbour/store", Payload: state.Nested{Value: &operators.Tombstone{}}}}
	f.Watched <- connectors.Watched{Record: record("d-2")}
	got := readUntil(t, bufio.NewReader(resp.Body), "id: d-2\n")
	for _, want := range []string{"event: stock.level_deleted\ndata: {", `"key":"mug/harbour/store"`} {
		if !strings.Contains(got, want) {
			t.Errorf("feed lacks %q:\n%s", want, got)
		}
	}
}

// Who asks for a type that never goes out hears it, and which there are.
func TestLiveTypes(t *testing.T) {
	w := call(t, newHandler(t, &fake{}, nil), "GET", "/v1/live?types=allocation.decided,foo", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 422, "bad_parameter")
	if text := w.Body.String(); !strings.Contains(text, "foo") || !strings.Contains(text, "allocation.decided, allocation.failed") {
		t.Errorf("answer = %s; want foo refused and the types that there are", text)
	}
}

// Who asks for the head alone has had all there is: the connection is free for the next request.
func TestLiveHead(t *testing.T) {
	address, _ := serve(t, newHandler(t, &fake{Watched: make(chan connectors.Watched)}, nil))
	client := &http.Client{Timeout: 20 * time.Second} // it would wait for ever
	for _, path := range []string{"/v1/live", "/healthz"} {
		resp, err := client.Head(address + path)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			t.Errorf("HEAD %s = %d", path, resp.StatusCode)
		}
	}
}

// The feed ends when the node stops watching.
func TestLiveEnds(t *testing.T) {
	f := &fake{Watched: make(chan connectors.Watched)}
	close(f.Watched)
	w := call(t, newHandler(t, f, nil), "GET", "/v1/live", "")
	if w.Code != 200 || !strings.HasPrefix(w.Body.String(), "retry:") {
		t.Errorf("answer = %d: %s", w.Code, w.Body)
	}
}
