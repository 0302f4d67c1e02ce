package clusterapi_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	"anabranch.dev/connectors"
)

func TestStatus(t *testing.T) {
	h := newHandler(t, running())
	tests := []struct {
		path, want, index string
		status            int
	}{
		{"/v1/cluster", `"log_time":"2023-11-14T22:13:20Z"`, "20", 200},
		{"/v1/cluster", `"dead_letters":1`, "20", 200},
		{"/v1/groups/1", `"applied":20`, "20", 200},
		{"/v1/groups/7", "not_found", "", 404},
		{"/v1/groups/x", "bad_parameter", "", 422},
		{"/healthz", "alive", "0", 200},
		{"/readyz", "ready", "20", 200},
	}
	for _, tt := range tests {
		w := call(t, h, "GET", tt.path, "")
		if w.Code != tt.status || !strings.Contains(w.Body.String(), tt.want) || w.Header().Get("Anabranch-Index") != tt.index {
			t.Errorf("GET %s = %d, index %q: %s; want %d with %s", tt.path, w.Code, w.Header().Get("Anabranch-Index"), w.Body, tt.status, tt.want)
		}
	}
}

func TestNotReady(t *testing.T) {
	f := running()
	f.Reported.Ready, f.Reported.NotReady = false, "group 0 has no leader"
	w := call(t, newHandler(t, f), "GET", "/readyz", "")
	if w.Code != http.StatusServiceUnavailable || !strings.Contains(w.Body.String(), "group 0 has no leader") {
		t.Errorf("answer = %d: %s", w.Code, w.Body)
	}
}

func TestShards(t *testing.T) {
	f := running()
	f.Digests = []connectors.ShardStatus{{Shard: 0, Index: 31, Digest: "aa"}, {Shard: 1, Index: 29, Digest: "bb"}}
	w := call(t, newHandler(t, f), "GET", "/v1/shards", "")
	if w.Header().Get("Anabranch-Index") != "29" || !strings.Contains(w.Body.String(), `"digest":"bb"`) {
		t.Errorf("answer, index %s: %s", w.Header().Get("Anabranch-Index"), w.Body)
	}
}

func TestNodes(t *testing.T) {
	f := three()
	h := newHandler(t, f)
	w := call(t, h, "GET", "/v1/cluster", "")
	for _, want := range []string{`"clock_ahead_us":-1500`, `"unreachable":"connection refused"`, `"replica":"n1.1"`,
		`"damaged":"log record 7 is bad; it is replaced"`, `"not_ready":"group 0 catches up"`} {
		if w.Code != 200 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("GET /v1/cluster = %d: %s; want it to hold %s", w.Code, w.Body, want)
		}
	}
	f.MembersErr, f.Members = errors.New("not formed"), nil
	if w := call(t, h, "GET", "/v1/cluster", ""); w.Code != 200 || !strings.Contains(w.Body.String(), `"nodes":[],"nodes_unknown":"not formed"`) {
		t.Errorf("GET /v1/cluster of a node that knows no other = %d: %s; want its own view", w.Code, w.Body)
	}
}

func TestFollowerShowsTheProblemsOfTheLeader(t *testing.T) {
	f := running()
	f.Reported.Inputs[0].End = -1
	f.Members = []connectors.NodeStatus{{Node: "n3", Unreachable: "gone"},
		{Node: "n2", Ready: true, Inputs: []connectors.InputStatus{{Name: "retail.sales", Partition: 2, End: 70, State: "stopped: retention"}}}}
	w := call(t, newHandler(t, f), "GET", "/v1/cluster", "")
	for _, want := range []string{`"end":70`, `"problems":[{"code":"input_not_read","severity":"stopped"`, `{"code":"node_unreachable"`} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("GET /v1/cluster = %s; want it to hold %s", w.Body, want)
		}
	}
}
