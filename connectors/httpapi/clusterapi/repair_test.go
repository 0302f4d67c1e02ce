package clusterapi_test

import (
	"errors"
	"slices"
	"testing"
)

func TestSkip(t *testing.T) {
	f := running()
	h := newHandler(t, f)
	w := call(t, h, "POST", "/v1/cluster/skip", `{"group":1,"index":44,"message":3}`)
	if w.Code != 200 || !slices.Equal(f.Skipped, []uint64{1, 44, 3}) {
		t.Errorf("answer = %d: %s; skipped %v", w.Code, w.Body, f.Skipped)
	}
	w = call(t, h, "POST", "/v1/cluster/skip", `{"group":1,"index":0,"message":3}`)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 422, "bad_parameter")
	f.Err = errors.New("group 1 is not halted")
	w = call(t, h, "POST", "/v1/cluster/skip", `{"group":1,"index":44,"message":3}`)
	wantProblem(t, w.Code, w.Header(), w.Body.Bytes(), 500, "internal")
}
