package clustercmd

import (
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
)

// healthyThree is a cluster of three that is well.
func healthyThree() clusterStatus {
	member := func(id, role string) clusterapi.NodeBody {
		return clusterapi.NodeBody{Node: id, Peer: id + ":8471", Ready: true, Groups: []clusterapi.GroupBody{
			{Replica: id + ".1", Leader: "n1", Role: role, Term: 2, Voters: 3, Delivery: "waiting: not leader"}}}
	}
	s := clusterStatus{ClusterBody: clusterapi.ClusterBody{Node: "n2", Ready: true, Nodes: []clusterapi.NodeBody{member("n1", "leader"), member("n2", "follower"), member("n3", "follower")}}}
	s.Nodes[0].Groups[0].Delivery = "ready"
	return s
}

func (s *clusterStatus) lose(i int) {
	n := &s.Nodes[i]
	*n = clusterapi.NodeBody{Node: n.Node, Peer: n.Peer, Unreachable: "connection refused"}
}

// What stands above the tables in the situations that wake people up.
func TestVerdict(t *testing.T) {
	now := time.Date(2026, 6, 1, 3, 0, 0, 0, time.UTC)
	tests := []struct {
		name   string
		change func(s *clusterStatus)
		want   string
	}{
		{"healthy", func(*clusterStatus) {}, `All is well: 3 of 3 nodes are ready.
`},
		{"a node down", func(s *clusterStatus) { s.lose(2) }, `1. node n3 does not answer: connection refused
   -> start it if its process is gone (the end of its log says why), else look at the way to n3:8471; until then stop no other node: the cluster would stand still
`},
		{"no leader", func(s *clusterStatus) {
			s.lose(0)
			s.lose(2)
			s.Nodes[1].Groups[0].Role, s.Nodes[1].Groups[0].Leader = "candidate", ""
			s.Nodes[1].Ready, s.Nodes[1].NotReady = false, "group 0 has no leader"
		}, `1. nodes n1, n3 do not answer, so group 0 has no leader: nothing is decided (connection refused)
   -> start n1, n3, and nothing is lost; if already running, look at the way from n2 to n1:8471, n3:8471; if gone for good, see docs/operate/backup.md, Recover
`},
		{"an expired certificate", func(s *clusterStatus) {
			s.lose(2)
			s.Nodes[2].Unreachable = "x509: certificate has expired"
		}, `1. node n3 does not answer: x509: certificate has expired
   -> renew or correct the certificates of the peer ports: see docs/operate/security.md; until then stop no other node: the cluster would stand still
`},
		{"all are starting", func(s *clusterStatus) {
			for i := range s.Nodes {
				n := &s.Nodes[i]
				n.Ready, n.NotReady = false, "group 0 is being opened"
				n.Groups = []clusterapi.GroupBody{{Role: "joining", Damaged: "being opened"}, {Group: 1, Role: "stopped"}}
			}
		}, `1. nodes n1, n2, n3 are starting, so groups 0, 1 have no leader: nothing is decided
   -> wait, and restart nothing: a node reads its log before it votes
`},
		{"one refusal in two groups, with a backlog", func(s *clusterStatus) {
			s.Nodes[0].Groups[0].CatchingUp = &clusterapi.CatchUpBody{Records: 5}
			s.Nodes[0].Alarms = []clusterapi.AlarmBody{{Code: "delivery_refused", Message: "group 0: x refuses 3 records", Action: "do"}}
			s.Nodes[1].Alarms = []clusterapi.AlarmBody{{Code: "delivery_refused", Message: "group 1: x refuses 4 records", Action: "do"}}
		}, `1. nodes n1, n2: groups 0, 1: x refuses 3 records
   -> do
`},
		{"a wrong password for Kafka", func(s *clusterStatus) {
			s.Nodes[0].Alarms = []clusterapi.AlarmBody{{Code: "delivery_refused", Message: "group 0: SASL_AUTHENTICATION_FAILED"}}
			s.Inputs = []clusterapi.InputBody{{Name: "retail.sales", State: "waiting: no answer for 10s"}}
		}, `1. signing in to Kafka fails: SASL_AUTHENTICATION_FAILED; not read: retail.sales
   -> check kafka.sasl and kafka.tls on n1 against the brokers; a renewed password file or client certificate needs no restart
`},
		{"catching up", func(s *clusterStatus) {
			g := &s.Nodes[0].Groups[0]
			g.CatchingUp = &clusterapi.CatchUpBody{Reached: now.Add(-time.Hour), Records: 70000, EstimateSeconds: 95}
			g.OutboxRecords, g.OutboxOldest = 9, now.Add(-time.Hour)
		}, `1. the cluster is catching up: it has reached 2026-06-01T02:00:00Z, 1h0m0s ago; 70000 records are left, for about 1m35s
   -> wait: the backlog is decided in the order in which it came, and orders sent by HTTP get 503 meanwhile; if it does not shrink, see docs/operate/on-call.md, Catching up
`},
		{"election", func(s *clusterStatus) { s.Nodes[0].Groups[0].Role = "follower" }, `1. group 0 has no leader: nothing is decided
   -> wait for some seconds and ask again; if it stays, look at the nodes' logs for elections and at the network between the peer ports
`},
		{"halted", func(s *clusterStatus) {
			for i := range s.Nodes {
				n := &s.Nodes[i]
				n.Ready, n.NotReady, n.Groups[0].Halted = false, "group 0 is halted", "too_many_calls at message 3 of entry 4711"
			}
			s.Nodes[0].Groups[0].Delivery = "stopped: group is halted"
		}, `1. group 0 is halted on all its replicas: too_many_calls at message 3 of entry 4711
   -> copy one node's data directory for the report, then step over that message alone: anabranch cluster skip --group 0 --entry 4711 --message 3
`},
		{"kafka away", func(s *clusterStatus) {
			g := &s.Nodes[0].Groups[0]
			g.Delivery, g.OutboxRecords, g.OutboxOldest = "waiting: broker not available", 41, now.Add(-time.Minute)
			s.Inputs = append(s.Inputs, clusterapi.InputBody{Name: "retail.sales", State: "waiting: dial: refused"},
				clusterapi.InputBody{Name: "retail.sales", Partition: 1, State: "waiting: dial: refused"},
				clusterapi.InputBody{Name: "retail.stock", State: "waiting: dial: refused"})
		}, `1. Kafka does not serve the cluster: broker not available; group 0: 41 decided records wait for Kafka, the oldest from 2026-06-01T02:59:00Z; not read: retail.sales, retail.stock
   -> look at the brokers, and at the way from n1 to them; decisions are kept, and all goes on by itself when Kafka is back: do not restart nodes
`},
		{"delivery stopped, and a gap", func(s *clusterStatus) {
			s.Nodes[0].Groups[0].Delivery = "stopped: topic denies access"
			s.Inputs = append(s.Inputs, clusterapi.InputBody{Name: "retail.sales", State: "stopped: retention: offsets 100-250 are gone"})
		}, `1. group 0: 0 decided records wait for Kafka, and it is not tried again: topic denies access
   -> mend that, then have it begin anew: anabranch cluster transfer 0, or restart the leading node
2. not read: retail.sales, stopped: retention: offsets 100-250 are gone
   -> records are gone from Kafka: find out which, then accept the loss with kafka.on_gap: skip, or see docs/operate/on-call.md, Gaps
`},
		{"delivery refused", func(s *clusterStatus) {
			s.Nodes[0].Groups[0].Delivery = "refused: no right to Write topic x"
			s.Nodes[0].Alarms = []clusterapi.AlarmBody{{Message: "group 0: nothing is delivered: no right to Write topic x", Action: "grant the right"}}
		}, `1. node n1: group 0: nothing is delivered: no right to Write topic x
   -> grant the right
`},
		{"slow transactions, and a clock that is off", func(s *clusterStatus) {
			g := &s.Nodes[0].Groups[0]
			g.Delivery, g.OutboxRecords, g.OutboxOldest = "sending", 3, now.Add(-31*time.Second)
			s.Nodes[2].ClockAheadUS = -700_000
		}, `1. group 0: 3 decided records wait for Kafka, the oldest from 2026-06-01T02:59:29Z
   -> look at the brokers: transactions are open or slow; the log of the leading node says what it tries
2. node n3: its clock is -700ms off that of n2
   -> mend time synchronisation there; beyond a second a leader gives leadership up
`},
		{"other settings", func(s *clusterStatus) { s.Nodes[0].Differs = "delivery is at_least_once, not exactly_once" },
			`1. node n1 has other settings than n2: delivery is at_least_once, not exactly_once
   -> make the configurations equal and restart the node that is wrong; until then whoever leads goes by its own
`},
		{"changing members", func(s *clusterStatus) {
			s.Nodes[0].State, s.Nodes[1].State, s.Nodes[2].State = "joining", "draining", "leaving"
		}, `1. node n1 is joining: it is let into one group after the other
   -> wait; if it is not wanted or never answers: anabranch cluster remove n1
2. node n2 is drained: it follows, and leads nothing
   -> anabranch cluster remove n2, or bring it back: anabranch cluster drain n2 --undo
3. node n3 is being removed
   -> wait; if it lasts, the logs of the nodes that lead say what keeps its replicas
`},
		{"damaged replica", func(s *clusterStatus) {
			n := &s.Nodes[2]
			n.Ready, n.NotReady = false, "group 0 has a new replica on this node: catching up"
			n.Groups[0].Role, n.Groups[0].Replica, n.Groups[0].Damaged = "joining", "n3.2", "catching up"
		}, `1. group 0 on node n3 has a new replica that does not vote yet: catching up
   -> wait: it is filled from the leader by itself; until then stop no other node: the cluster would stand still. Then look at that node's disk, and into its quarantine folder
`},
		{"damaged replica that can't be replaced yet", func(s *clusterStatus) {
			s.lose(1)
			g := &s.Nodes[2].Groups[0]
			g.Role, g.Damaged = "damaged", "record 7 is bad; n2 does not answer: 2 of 3 members would have to be healthy. The files stay as they are"
		}, `1. node n2 does not answer: connection refused
   -> start it if its process is gone (the end of its log says why), else look at the way to n2:8471; fewer nodes are sound than a majority: stop none
2. group 0 on node n3 is damaged: record 7 is bad; n2 does not answer: 2 of 3 members would have to be healthy. The files stay as they are
   -> start the nodes that are away, if there are any, and delete nothing: these files may be the only ones that have what was promised
`},
	}
	for _, tt := range tests {
		s := healthyThree()
		tt.change(&s)
		if got := s.formatDiagnosis(now); got != tt.want {
			t.Errorf("%s:\n%swant\n%s", tt.name, got, tt.want)
		}
	}
	s := healthyThree()
	s.Nodes = append(s.Nodes, s.Nodes[1], s.Nodes[2])
	s.lose(4)
	if got := s.formatDiagnosis(now); !strings.Contains(got, "the cluster goes on, and 1 more may be lost") {
		t.Errorf("one of five lost:\n%s", got)
	}
}

func TestClockOfAskedNodeIsOff(t *testing.T) {
	s := clusterStatus{ClusterBody: clusterapi.ClusterBody{Node: "n1", Nodes: []clusterapi.NodeBody{
		{Node: "n1", Ready: true}, {Node: "n2", Ready: true, ClockAheadUS: -9e6}, {Node: "n3", Ready: true, ClockAheadUS: -9e6 - 1}}}}
	if list := s.FindProblems(time.Now()); len(list) != 1 || list[0].Message != "node n1: its clock is 9s off that of n2" {
		t.Errorf("troubles = %v; want n1 alone blamed", list)
	}
}

func TestLeaderThatDoesNotServeIsTrouble(t *testing.T) {
	s := clusterStatus{ClusterBody: clusterapi.ClusterBody{Node: "n1", Nodes: []clusterapi.NodeBody{{Node: "n1", NotReady: "group 0 has no leader", Groups: []clusterapi.GroupBody{{Role: "leader"}}}}}}
	if got := s.formatDiagnosis(time.Now()); !strings.Contains(got, "n1 is not ready") {
		t.Errorf("verdict = %s; want the node named as not ready", got)
	}
}
