package clustercmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/engine/verify"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// fakeNode answers with fixed documents.
type fakeNode struct {
	status string
	shards string
}

func (n *fakeNode) serve(t *testing.T) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := n.status
		if r.URL.Path == "/v1/shards" {
			answer = n.shards
		}
		if _, err := io.WriteString(w, answer); err != nil && !errors.Is(err, http.ErrAbortHandler) {
			t.Error(err)
		}
	}))
	t.Cleanup(s.Close)
	return strings.TrimPrefix(s.URL, "http://")
}

// Digests that busy nodes have taken at one entry are compared, whatever they
// are at now.
func TestVerifyTakenDigests(t *testing.T) {
	status := `{"node":"%s","cluster":"shop","groups":[{"group":0,"role":"%s","leader":"n1","digests":[{"index":5,"digest":"aa"},{"index":%s]}],"nodes":[
{"node":"n1","http":"x","ready":true,"groups":[{"group":0,"role":"leader"}]},{"node":"n2","http":"%s","ready":true,"groups":[{"group":0,"role":"follower"}]}]}`
	for _, tt := range []struct {
		name, n1, n2 string
		code         int
		want         string
	}{
		{"equal", `9,"digest":"bb"}`, `9,"digest":"bb"}`, ui.ExitOK, "    0            9  n1, n2\n\nnothing is off\n"},
		{"one is ahead", `9,"digest":"bb"}`, `9,"digest":"bb"},{"index":14,"digest":"cc"}`, ui.ExitOK, "    0            9  n1, n2\n"},
		{"different", `9,"digest":"bb"}`, `9,"digest":"bc"}`, ui.ExitFindings, "its digest at entry 9 differs from that of node n1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			n2 := fakeNode{status: fmt.Sprintf(status, "n2", "follower", tt.n2, "")}
			n1 := fakeNode{status: fmt.Sprintf(status, "n1", "leader", tt.n1, n2.serve(t))}
			if code, out, errs := run(t, "verify", n1.serve(t)); code != tt.code || !strings.Contains(out, tt.want) {
				t.Errorf("verify = %d: %s%s\nwant %d and %q", code, out, errs, tt.code, tt.want)
			}
		})
	}
}

// Whatever is off in a running cluster is named, with its node.
func TestVerifyCluster(t *testing.T) {
	n2 := fakeNode{shards: `{"shards":[{"shard":0,"group":0,"index":9,"digest":"aa"},{"shard":1,"group":0,"index":9,"digest":"cc"}]}`,
		status: `{"node":"n2","cluster":"shop","version":"v1","durability":"memory","clock":"wall","fingerprint":"ffff","feature_level":1,"groups":[{"group":0}]}`}
	address, closed := n2.serve(t), clitest.ClosedAddr(t)
	group := `{"group":0,"replica":"%s","leader":"n1","role":"%s","commit":20000,"applied":%d,"delivery":"sending","damaged":"%s"}`
	n1 := fakeNode{shards: `{"shards":[{"shard":0,"group":0,"index":9,"digest":"aa"},{"shard":1,"group":0,"index":9,"digest":"bb"}]}`,
		status: fmt.Sprintf(`{"node":"n1","cluster":"shop","version":"v1","durability":"disk","clock":"wall","fingerprint":"ffff","feature_level":1,"groups":[{"group":0}],"nodes":[
{"node":"n1","http":"x","ready":true,"groups":[`+group+`]},
{"node":"n2","http":"%s","ready":false,"not_ready":"catching up","clock_ahead_us":2000000,"groups":[`+group+`]},
{"node":"n3","http":"`+closed+`","unreachable":"refused","groups":[]}]}`,
			"n1.1", "leader", 20000, "", address, "n2.1", "follower", 9, "bad record")}
	code, out, _ := run(t, "verify", n1.serve(t), "-o", "json")
	var r clusterReport
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != ui.ExitFindings {
		t.Fatalf("verify = %d, %v: %s", code, err, out)
	}
	for _, want := range []verify.Finding{
		{Node: "n2", Part: partNode, Text: "is not ready: catching up"},
		{Node: "n2", Part: partClock, Text: "is 2s ahead of node n1"},
		{Node: "n2", Part: partSettings, Text: "is memory, but node n1 has disk"},
		{Node: "n2", Part: partReplica, Text: "is corrupt: bad record"},
		{Node: "n2", Part: partLag, Text: "is 19991 entries behind"},
		{Node: "n2", Part: verify.Replicas, Text: "its digest of shard 1 at entry 9 differs from that of node n1"},
		{Node: "n3", Part: partNode, Text: "is unreachable from node n1: refused"},
	} {
		i := slices.IndexFunc(r.Findings, func(f verify.Finding) bool {
			return f.Node == want.Node && f.Part == want.Part && f.Text == want.Text && f.Meaning != ""
		})
		if i < 0 {
			t.Errorf("finding %s %s %q is missing", want.Node, want.Part, want.Text)
			continue
		}
		r.Findings = slices.Delete(r.Findings, i, i+1)
	}
	if len(r.Findings) > 0 {
		t.Errorf("more findings: %+v", r.Findings)
	}
}

// A node that answers its peers is not at fault if its API is out of the operator's reach.
func TestVerifyThroughOneAddress(t *testing.T) {
	const status = `{"node":"n1","level_in_force":%d,"groups":[{"digests":[{"index":5,"digest":"aa"}]}],"nodes":[
{"node":"n1","ready":true,"groups":[{"role":"leader"}]},{"node":"n2","http":"%s","ready":true,"groups":[{"digests":[%s]}]}]}`
	for _, tt := range []struct {
		level, code  int
		digest, want string
	}{
		{6, ui.ExitOK, ``, "note: node n2 is reachable by its peers, but its digests are not compared"},
		{7, ui.ExitOK, `{"index":5,"digest":"aa"}`, "5  n1, n2\n\nnothing is off"},
		{7, ui.ExitFindings, `{"index":5,"digest":"ab"}`, "its digest at entry 5 differs"},
	} {
		n1 := fakeNode{status: fmt.Sprintf(status, tt.level, clitest.ClosedAddr(t), tt.digest)}
		if code, out, errs := run(t, "verify", n1.serve(t)); code != tt.code || !strings.Contains(out, tt.want) {
			t.Errorf("verify = %d: %s%s\nwant %d and %q", code, out, errs, tt.code, tt.want)
		}
	}
}
