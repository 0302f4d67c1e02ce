package clusterapi_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
)

func TestMembers(t *testing.T) {
	f := three()
	f.Members[1].State = "draining"
	h := newHandler(t, f)
	for _, tt := range []struct{ path, body, want string }{
		{"add", `{"node":"n4","peer":"10.0.0.4:8471"}`, `{"node":"n4 at 10.0.0.4:8471","state":"joining","members":4,"version":1}`},
		{"drain", `{"node":"n1"}`, `{"node":"n1","state":"draining","members":3,"version":2}`},
		{"drain", `{"node":"n1","undo":true}`, `{"node":"n1","state":"member","members":3,"version":2}`},
		{"remove", `{"node":"n1"}`, `{"node":"n1 false","state":"leaving","members":3,"version":3}`},
		{"upgrade", "", `{"before":1,"level":2}`},
		{"remove", `{"node":"n1","force":true}`, `{"node":"n1 true","state":"leaving","members":3,"version":3}`},
	} {
		w := call(t, h, "POST", "/v1/cluster/"+tt.path, tt.body)
		if w.Code != 200 || strings.TrimSpace(w.Body.String()) != tt.want || w.Header().Get("Anabranch-Index") != "20" {
			t.Errorf("%s %s = %d, index %s: %s; want %s", tt.path, tt.body, w.Code, w.Header().Get("Anabranch-Index"), w.Body, tt.want)
		}
	}
	if w := call(t, h, "GET", "/v1/cluster", ""); !strings.Contains(w.Body.String(), `"state":"draining"`) {
		t.Errorf("GET /v1/cluster = %s; want the state of n2", w.Body)
	}
	for _, tt := range []struct {
		err    error
		status int
		code   string
	}{
		{errors.New("node n1 is not drained"), 409, "refused"},
		{fmt.Errorf("%w: node n9 is not a member", connectors.ErrNotFound), 404, "not_found"},
		{connectors.ErrUnknown, 504, "outcome_unknown"},
	} {
		f.MembersErr = tt.err
		w := call(t, h, "POST", "/v1/cluster/remove", `{"node":"n1"}`)
		wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), tt.status, tt.code)
	}
	w := call(t, h, "POST", "/v1/cluster/add", `{"node":"n4"}`)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 422, "bad_parameter")
}
