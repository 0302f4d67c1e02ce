package clustercmd

import (
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// three is a cluster of three as one of its nodes tells it: one node damaged,
// one away.
const three = `{"node":"n1","cluster":"shop","durability":"disk","clock":"wall","fingerprint":"ab12","feature_level":1,"level_in_force":1,"ready":true,
"groups":[],"inputs":[{"name":"retail.sales","partition":2,"next":7,"end":9,"events":7,"applied":6,"duplicates":1,"dead_letters":0,"state":"reading"}],
"nodes":[
{"node":"n1","peer":"10.0.0.1:8471","http":"10.0.0.1:8470","version":"v1","feature_level":1,"ready":true,"clock_ahead_us":0,"groups":[
 {"group":0,"replica":"n1.1","leader":"n1","role":"leader","term":3,"commit":120,"applied":120,"written":118,"outbox_records":4,"delivery":"sending","voters":3,"dead_lettered":1}]},
{"node":"n2","peer":"10.0.0.2:8471","http":"10.0.0.2:8470","version":"v1","feature_level":1,"ready":false,"not_ready":"group 0: catching up","clock_ahead_us":-1500,"groups":[
 {"group":0,"replica":"n2.2","leader":"n1","role":"joining","damaged":"log record 7 is bad: set aside, n2.2 takes its place","term":3,"commit":110,"applied":90,"written":90,"outbox_records":4,"delivery":"waiting: not leader","voters":3,"dead_lettered":1}]},
{"node":"n3","peer":"10.0.0.3:8471","http":"10.0.0.3:8470","unreachable":"connection refused","ready":false,"clock_ahead_us":0,"groups":[]}]}`

func TestClusterStatus(t *testing.T) {
	server := clitest.ServeAnswer(t, 200, three, nil)
	code, out, errs := run(t, "cluster", "status", "--addr", server)
	const want = `1. group 0 on node n2 has a new replica that does not vote yet: log record 7 is bad: set aside, n2.2 takes its place
   -> wait: the replica is copied from the leader automatically; too few nodes are healthy for a quorum: do not stop any node. Then check that node's disk and its quarantine directory
2. node n3 is unreachable: connection refused
   -> start the node if its process has exited (the end of its log says why), otherwise check the network path to 10.0.0.3:8471; too few nodes are healthy for a quorum: do not stop any node

shop, asked n1  durability disk  clock wall  pseudonym key ab12  feature level 1 in force

NODE  READY       CLOCK  VERSION  LEVEL  API            PEERS
n1    yes            0s  v1           1  10.0.0.1:8470  10.0.0.1:8471
n2    no         -1.5ms  v1           1  10.0.0.2:8470  10.0.0.2:8471
n3    no answer                          10.0.0.3:8470  10.0.0.3:8471

GROUP  NODE  REPLICA  ROLE     TERM  COMMIT  APPLIED  BEHIND  WRITTEN  OUTBOX  DEAD LETTERS  DELIVERY
    0  n1    n1.1     leader      3     120      120       0      118       4             1  sending
    0  n2    n2.2     joining     3     110       90      30       90       4             1

TOPIC         PARTITION  NEXT  END  EVENTS  APPLIED  DUPLICATES  DEAD LETTERS  IGNORED  STATE
retail.sales          2     7    9       7        6           1             0        0  reading
`
	if code != ui.ExitFindings || out != want {
		t.Errorf("cluster status = %d: %s\n%swant\n%s", code, errs, out, want)
	}
}

// A node that can't tell of the others shows what it knows, and what is the
// matter.
func TestClusterStatusAlone(t *testing.T) {
	server := clitest.ServeAnswer(t, 200, `{"node":"n1","cluster":"shop","not_ready":"waiting for cluster init","groups":[{"group":0,"role":"follower"}],"nodes":[],"nodes_unknown":"not formed"}`, nil)
	code, out, _ := run(t, "cluster", "status", "--addr", server)
	for _, want := range []string{"n1    no", "1. the cluster has not been created: its nodes are waiting for cluster init", "anabranch cluster init\n\n"} {
		if code != ui.ExitOK || !strings.Contains(out, want) {
			t.Errorf("cluster status = %d: %s\nwant %q", code, out, want)
		}
	}
}

func TestStatusShowsAlarms(t *testing.T) {
	for _, tt := range []struct {
		node string
		code int
	}{
		{`"ready":true,"alarms":[{"code":"c","message":"what","action":"do"}]`, ui.ExitOK},
		{`"ready":false,"not_ready":"what; do","alarms":[{"code":"c","message":"what","action":"do","critical":true}]`, ui.ExitFindings},
	} {
		server := clitest.ServeAnswer(t, 200, `{"node":"n1","ready":true,"nodes":[{"node":"n1","ready":true},{"node":"n2",`+tt.node+`}]}`, nil)
		if code, out, _ := run(t, "cluster", "status", "--addr", server); code != tt.code || !strings.HasPrefix(out, "1. node n2: what\n   -> do\n\n") {
			t.Errorf("cluster status = %d:\n%s\nwant %d and the alarm, once", code, out, tt.code)
		}
		if code, _, _ := run(t, "cluster", "status", "-o", "json", "--addr", server); code != tt.code {
			t.Errorf("cluster status -o json = %d; want %d", code, tt.code)
		}
	}
}

// Only the node that leads knows that Kafka is away: it is asked as well, and if
// it can't be, all is not called well.
func TestStatusAsksReaders(t *testing.T) {
	reader := clitest.ServeAnswer(t, 200, `{"node":"n1","inputs":[{"name":"retail.sales","partition":0,"next":3,"end":9,"state":"waiting: dial: refused"}]}`, nil)
	asked := func(http string) string {
		return clitest.ServeAnswer(t, 200, `{"node":"n2","inputs":[{"name":"retail.sales","partition":0,"next":2,"end":-1,"state":"waiting"}],"groups":[{"leader":"n1"}],
"nodes":[{"node":"n1","http":"`+http+`","ready":true,"groups":[{"role":"leader","leader":"n1"}]},{"node":"n2","ready":true,"groups":[{"role":"follower","leader":"n1"}]}]}`, nil)
	}
	for _, tt := range []struct{ http, want string }{
		{reader, "1. requests to Kafka fail: dial: refused; not read: retail.sales"},
		{clitest.ClosedAddr(t), "1. the status of the inputs that node n1 reads is unknown"},
	} {
		if code, out, errs := run(t, "cluster", "status", "--addr", asked(tt.http)); code != ui.ExitOK || !strings.Contains(out, tt.want) {
			t.Errorf("status = %d: %s%s; want %q", code, out, errs, tt.want)
		}
	}
}
