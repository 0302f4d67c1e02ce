package clustercmd

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// An upgrade that is on its way is told of: which nodes are to follow, and what
// comes then.
func TestClusterUpgrade(t *testing.T) {
	status := func(one, two, other int) string {
		return fmt.Sprintf(`{"node":"n1","level_in_force":1,"groups":[{"group":0,"level":1,"leader":"n1"},{"group":1,"level":%d,"leader":"n1"}],"nodes":[
{"node":"n1","ready":true,"feature_level":%d},{"node":"n2","ready":true,"feature_level":%d}]}`, other, one, two)
	}
	for _, tt := range []struct{ answer, want string }{
		{status(1, 1, 1), "All is well"},
		{status(2, 1, 1), "some nodes support feature level 2; level 1 is active, because n2 may not support the higher level\n   -> run the same build on every node, then: anabranch cluster upgrade"},
		{status(2, 2, 1), "all nodes support feature level 2; level 1 is active\n   -> once you no longer need to roll back to the previous build, run: anabranch cluster upgrade"},
		{status(2, 2, 2), "group 1 is at feature level 2, but some groups are at a lower level\n   -> anabranch cluster upgrade"},
	} {
		code, out, errs := run(t, "cluster", "status", "--addr", clitest.ServeAnswer(t, 200, tt.answer, nil))
		if code != ui.ExitOK || !strings.Contains(out, tt.want) || !strings.Contains(out, "feature level 1 in force") {
			t.Errorf("status = %d: %s%s; want %q", code, out, errs, tt.want)
		}
	}
	for answer, want := range map[string]string{
		`{"before":1,"level":2}`: "feature level 2 is in force, before it was 1\n",
		`{"before":2,"level":2}`: "feature level 2 is in force, the highest that the nodes know\n",
	} {
		asked := ""
		server := clitest.ServeAnswer(t, 200, answer, func(r *http.Request) { asked = r.Method + " " + r.URL.Path })
		if code, out, errs := run(t, "cluster", "upgrade", "--addr", server); code != ui.ExitOK || out != want || asked != "POST /v1/cluster/upgrade" {
			t.Errorf("upgrade = %d: %s%s; asked %s", code, out, errs, asked)
		}
	}
	refused := clitest.ServeAnswer(t, 409, `{"status":409,"detail":"upgrade: node n2 knows feature level 1","code":"refused"}`, nil)
	if code, _, errs := run(t, "cluster", "upgrade", "--addr", refused); code != ui.ExitFailed || !strings.Contains(errs, "node n2 knows feature level 1") {
		t.Errorf("upgrade that is refused = %d: %s", code, errs)
	}
}

// init asks until every node is ready, and says what it waits for when it takes
// too long.
func TestClusterInit(t *testing.T) {
	asked := 0
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := `{"formed":true}`
		if r.URL.Path == "/v1/cluster" {
			asked++
			answer = three
			if asked > 2 {
				answer = `{"cluster":"shop","nodes":[{"node":"n1","ready":true},{"node":"n2","ready":true},{"node":"n3","ready":true}]}`
			}
		}
		if _, err := io.WriteString(w, answer); err != nil {
			t.Error(err)
		}
	}))
	defer s.Close()
	code, out, errs := run(t, "cluster", "init", "--addr", s.URL)
	if code != ui.ExitOK || asked != 3 || !strings.Contains(out, "cluster shop is formed of 3 nodes\n\nNODE  READY") {
		t.Errorf("init = %d after %d questions: %s%s", code, asked, out, errs)
	}
	code, _, errs = run(t, "cluster", "init", "--addr", clitest.ServeAnswer(t, 200, three, nil), "--wait", "300ms")
	if code != ui.ExitFailed || !strings.Contains(errs, "not ready before the --wait timeout: node n2: group 0: catching up") {
		t.Errorf("init that takes too long = %d: %s", code, errs)
	}
	refused := clitest.ServeAnswer(t, 409, `{"status":409,"detail":"form cluster: n2 has 64 shards, not 256","code":"refused"}`, nil)
	if code, _, errs = run(t, "cluster", "init", "--addr", refused); code != ui.ExitFailed || !strings.Contains(errs, "n2 has 64 shards, not 256 (409 refused)") {
		t.Errorf("init that is refused = %d: %s", code, errs)
	}
}

func TestClusterTransfer(t *testing.T) {
	var asked string
	server := clitest.ServeAnswer(t, 200, `{"group":1,"from":"n1","leader":"n2","took_us":4100}`, func(r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		asked = r.Method + " " + r.URL.Path + " " + string(body)
	})
	code, out, errs := run(t, "cluster", "transfer", "1", "--to", "n2", "--addr", server)
	if code != ui.ExitOK || out != "group 1: n2 leads, before it was n1; handed over in 4.1 ms\n" || asked != `POST /v1/cluster/transfer {"group":1,"to":"n2"}` {
		t.Errorf("transfer = %d: %s%s; asked %s", code, out, errs, asked)
	}
	server = clitest.ServeAnswer(t, 200, `{"group":1,"from":"n2","leader":"n2","took_us":1}`, nil)
	if _, out, errs := run(t, "cluster", "transfer", "1", "--to", "n2", "--addr", server); out != "group 1: n2 leads already\n" {
		t.Errorf("transfer to who leads: %s%s", out, errs)
	}
	for _, args := range [][]string{{"cluster", "transfer"}, {"cluster", "transfer", "first"}, {"cluster", "transfer", "-1"}} {
		if code, _, _ := run(t, args...); code != ui.ExitUsage {
			t.Errorf("anabranch %v = %d; want %d", args, code, ui.ExitUsage)
		}
	}
}
