package clusterapi_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
)

// three is a cluster of three, one of which does not answer.
func three() *fake {
	f := running()
	f.Reported.Groups[0].Leader, f.Reported.Groups[0].Replica = "n1", "n1.1"
	f.Members = []connectors.NodeStatus{
		{Node: "n1", HTTP: "10.0.0.1:8470", Ready: true, Groups: f.Reported.Groups},
		{Node: "n2", ClockAhead: -1500 * time.Microsecond, NotReady: "group 0 catches up",
			Groups: []connectors.GroupStatus{{Role: "damaged", Damaged: "log record 7 is bad; it is replaced"}}},
		{Node: "n3", Unreachable: "connection refused"},
	}
	return f
}

func TestInit(t *testing.T) {
	f := three()
	h := newHandler(t, f)
	w := call(t, h, "POST", "/v1/cluster/init", "")
	if w.Code != 200 || !strings.Contains(w.Body.String(), `"formed":true`) || w.Header().Get("Anabranch-Index") != "20" {
		t.Errorf("init = %d, index %s: %s", w.Code, w.Header().Get("Anabranch-Index"), w.Body)
	}
	f.MembersErr = errors.New("n2 has 64 shards, not 256")
	w = call(t, h, "POST", "/v1/cluster/init", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 409, "refused")
	f.MembersErr = fmt.Errorf("n3: %w", connectors.ErrUnavailable)
	w = call(t, h, "POST", "/v1/cluster/init", "")
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 503, "unavailable")
}

func TestTransfer(t *testing.T) {
	f := three()
	h := newHandler(t, f)
	for body, want := range map[string]string{
		`{"group":0,"to":"n2"}`: `"leader":"n2"`,
		`{"group":0}`:           `"leader":"n3"`,
	} {
		f.Reported.Groups[0].Leader = "n1"
		w := call(t, h, "POST", "/v1/cluster/transfer", body)
		if w.Code != 200 || !strings.Contains(w.Body.String(), want) || !strings.Contains(w.Body.String(), `"from":"n1"`) ||
			w.Header().Get("Anabranch-Index") != "30" {
			t.Errorf("transfer %s = %d: %s; want %s", body, w.Code, w.Body, want)
		}
	}
	w := call(t, h, "POST", "/v1/cluster/transfer", `{"group":7}`)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 404, "not_found")
	f.MembersErr = errors.New("n9 is no member")
	w = call(t, h, "POST", "/v1/cluster/transfer", `{"group":0,"to":"n9"}`)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 409, "refused")
}
