package clustercmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/ui"
)

// Changes of members wait until they are carried out, and say what they wait for
// when it takes too long.
func TestClusterMembers(t *testing.T) {
	const two = `{"node":"n2","nodes":[{"node":"n2","ready":true,"state":"member"},{"node":"n3","ready":true,"state":"member"}]}`
	const alone = `{"node":"n2","layout":{"holders":[["n3"]]},"nodes":[{"node":"n2","state":"member"},{"node":"n3","state":"draining","groups":[{"group":0,"leader":"n3"}]}]}`
	tests := []struct {
		args        []string
		asked       string
		decided     string
		before, now string // status, when it is asked twice and from then on
		code        int
		want        string
	}{
		{[]string{"add", "n3", "10.0.0.3:8471"}, `/v1/cluster/add {"node":"n3","peer":"10.0.0.3:8471"}`, "joining",
			strings.Replace(two, `"state":"member"}]`, `"state":"joining"}]`, 1), two, ui.ExitOK, "node n3 is a member; the cluster has 2 nodes\n\nNODE  READY"},
		{[]string{"add", "n4", "10.0.0.4:8471"}, `/v1/cluster/add {"node":"n4","peer":"10.0.0.4:8471"}`, "joining", two, two, ui.ExitFailed,
			"the change is committed (node n4 is joining), but did not complete before the --wait timeout: " +
				"the node at --addr does not list the new node yet"},
		{[]string{"drain", "n3"}, `/v1/cluster/drain {"node":"n3","undo":false}`, "draining",
			`{"node":"n2","nodes":[{"node":"n3","groups":[{"group":1,"leader":"n3"}]}]}`, strings.Replace(two, `"state":"member"}]`, `"state":"draining"}]`, 1),
			ui.ExitOK, "node n3 is drained: it leads nothing\n\nNODE  READY          CLOCK  VERSION  LEVEL  API  PEERS\nn2    yes               0s\nn3    yes, draining     0s\n"},
		{[]string{"drain", "n3"}, `/v1/cluster/drain {"node":"n3","undo":false}`, "draining", alone, alone,
			ui.ExitOK, "node n3 is drained: it leads only groups whose replicas are all on drained nodes"},
		{[]string{"drain", "n3", "--undo"}, `/v1/cluster/drain {"node":"n3","undo":true}`, "member", two, two, ui.ExitOK, "node n3 is a member as before"},
		{[]string{"remove", "n1", "--force"}, `/v1/cluster/remove {"force":true,"node":"n1"}`, "leaving",
			`{"node":"n2","nodes":[{"node":"n1"},{"node":"n2"},{"node":"n3"}]}`, two, ui.ExitOK, "node n1 is removed; the cluster has 2 nodes. A two-node cluster stops if either node fails: add a third soon\n"},
		{[]string{"remove", "n2"}, "", "leaving", two, two, ui.ExitUsage, "is node n2 itself, which is to be removed: set --addr"},
		{[]string{"remove"}, "", "", two, two, ui.ExitUsage, "ID is missing"},
	}
	for _, tt := range tests {
		posted, posts, looks := "", 0, 0
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			answer := `{"node":"` + tt.args[min(1, len(tt.args)-1)] + `","state":"` + tt.decided + `","members":3,"version":4}`
			if r.Method == http.MethodGet {
				if looks++; looks < 3 {
					answer = tt.before
				} else {
					answer = tt.now
				}
			} else if posts++; posts == 1 { // the leader has changed
				w.Header().Set("Content-Type", "application/problem+json")
				w.WriteHeader(http.StatusGatewayTimeout)
				answer = `{"type":"about:blank","title":"Gateway Timeout","status":504,"code":"outcome_unknown","detail":"outcome unknown"}`
			} else {
				body, err := io.ReadAll(r.Body)
				if err != nil {
					t.Error(err)
				}
				posted = r.URL.Path + " " + string(body)
			}
			if _, err := io.WriteString(w, answer); err != nil {
				t.Error(err)
			}
		}))
		args := append([]string{"cluster"}, tt.args...)
		if len(tt.args) > 1 {
			args = append(args, "--addr", s.URL, "--wait", "1s")
		}
		code, out, errs := run(t, args...)
		s.Close()
		if code != tt.code || !strings.Contains(out+errs, tt.want) || posted != tt.asked {
			t.Errorf("anabranch %v = %d: %s%s\nasked %s\nwant %d: %s", args, code, out, errs, posted, tt.code, tt.want)
		}
	}
}
