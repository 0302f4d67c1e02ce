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
		{"a node down", func(s *clusterStatus) { s.lose(2) }, `1. node n3 is unreachable: connection refused
   -> start the node if its process has exited (the end of its log says why), otherwise check the network path to n3:8471; until then do not stop another node: the cluster would lose its quorum
`},
		{"no leader", func(s *clusterStatus) {
			s.lose(0)
			s.lose(2)
			s.Nodes[1].Groups[0].Role, s.Nodes[1].Groups[0].Leader = "candidate", ""
			s.Nodes[1].Ready, s.Nodes[1].NotReady = false, "group 0 has no leader"
		}, `1. nodes n1, n3 are unreachable, so group 0 has no leader: nothing is decided (connection refused)
   -> start n1, n3, and no data is lost; if already running, check the network path from n2 to n1:8471, n3:8471; if permanently lost, see docs/operate/backup.md, Recover
`},
		{"cut off from the leader", func(s *clusterStatus) {
			s.lose(0)
			s.Nodes[0].Unreachable = "context deadline exceeded"
			s.Nodes[1].Groups[0].Role, s.Nodes[1].Groups[0].Leader = "candidate", ""
			s.Nodes[1].Ready, s.Nodes[1].NotReady = false, "group 0 has no leader"
		}, `1. node n1 is unreachable: context deadline exceeded
   -> restart the node if it hangs, start the node if its process has exited (the end of its log says why), otherwise check the network path to n1:8471; until then do not stop another node: the cluster would lose its quorum
2. node n2 is not ready: group 0 has no leader
   -> wait while the node makes progress; docs/operate/on-call.md explains each reason
`},
		{"cut off from all", func(s *clusterStatus) {
			s.lose(0)
			s.lose(2)
			s.Nodes[0].Unreachable, s.Nodes[2].Unreachable = "i/o timeout", "i/o timeout"
			s.Nodes[1].Groups[0].Role, s.Nodes[1].Groups[0].Leader = "candidate", ""
			s.Nodes[1].Ready, s.Nodes[1].NotReady = false, "group 0 has no leader"
		}, `1. nodes n1, n3 are unreachable, so n2 finds no leader for group 0: decisions continue only if those nodes are running and reach each other (i/o timeout)
   -> start n1, n3, and no data is lost; if already running, check the network path from n2 to n1:8471, n3:8471; if permanently lost, see docs/operate/backup.md, Recover
`},
		{"an expired certificate", func(s *clusterStatus) {
			s.lose(2)
			s.Nodes[2].Unreachable = "x509: certificate has expired"
		}, `1. node n3 is unreachable: x509: certificate has expired
   -> renew or correct the certificates of the peer ports: see docs/operate/security.md; until then do not stop another node: the cluster would lose its quorum
`},
		{"all are starting", func(s *clusterStatus) {
			for i := range s.Nodes {
				n := &s.Nodes[i]
				n.Ready, n.NotReady = false, "group 0 is being opened"
				n.Groups = []clusterapi.GroupBody{{Role: "joining", Damaged: "being opened"}, {Group: 1, Role: "stopped"}}
			}
		}, `1. nodes n1, n2, n3 are starting, so groups 0, 1 have no leader: nothing is decided
   -> wait, and do not restart any node: a node must read its log before it can vote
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
		}, `1. authentication to Kafka fails: SASL_AUTHENTICATION_FAILED; not read: retail.sales
   -> check kafka.sasl and kafka.tls on n1 against the brokers; a renewed password file or client certificate needs no restart
`},
		{"catching up", func(s *clusterStatus) {
			g := &s.Nodes[0].Groups[0]
			g.CatchingUp = &clusterapi.CatchUpBody{Reached: now.Add(-time.Hour), Records: 70000, EstimateSeconds: 95}
			g.OutboxRecords, g.OutboxOldest = 9, now.Add(-time.Hour)
		}, `1. the cluster is catching up: it has reached 2026-06-01T02:00:00Z, 1h0m0s ago; 70000 records are left, which will take about 1m35s
   -> wait: the backlog is processed in arrival order, and orders sent by HTTP get 503 meanwhile; if the backlog does not shrink, see docs/operate/on-call.md, Catching up
`},
		{"election", func(s *clusterStatus) { s.Nodes[0].Groups[0].Role = "follower" }, `1. group 0 has no leader: nothing is decided
   -> wait a few seconds and check again; if there is still no leader, check the nodes' logs for elections and the network between the peer ports
`},
		{"halted", func(s *clusterStatus) {
			for i := range s.Nodes {
				n := &s.Nodes[i]
				n.Ready, n.NotReady, n.Groups[0].Halted = false, "group 0 is halted", "too_many_calls at message 3 of entry 4711"
			}
			s.Nodes[0].Groups[0].Delivery = "stopped: group is halted"
		}, `1. group 0 is halted on all its replicas: too_many_calls at message 3 of entry 4711
   -> copy one node's data directory for a bug report, then skip only that message: anabranch cluster skip --group 0 --entry 4711 --message 3
`},
		{"kafka away", func(s *clusterStatus) {
			g := &s.Nodes[0].Groups[0]
			g.Delivery, g.OutboxRecords, g.OutboxOldest = "waiting: broker not available", 41, now.Add(-time.Minute)
			s.Inputs = append(s.Inputs, clusterapi.InputBody{Name: "retail.sales", State: "waiting: dial: refused"},
				clusterapi.InputBody{Name: "retail.sales", Partition: 1, State: "waiting: dial: refused"},
				clusterapi.InputBody{Name: "retail.stock", State: "waiting: dial: refused"})
		}, `1. requests to Kafka fail: broker not available; group 0: 41 output records are waiting for delivery to Kafka, the oldest from 2026-06-01T02:59:00Z; not read: retail.sales, retail.stock
   -> check the brokers, and the network path from n1 to them; decisions are kept, and processing resumes automatically when Kafka is back: do not restart nodes
`},
		{"delivery stopped, and a gap", func(s *clusterStatus) {
			s.Nodes[0].Groups[0].Delivery = "stopped: topic denies access"
			s.Inputs = append(s.Inputs, clusterapi.InputBody{Name: "retail.sales", State: "stopped: retention: offsets 100-250 are gone"})
		}, `1. group 0: 0 output records are waiting for delivery to Kafka, and delivery is not retried: topic denies access
   -> fix the cause, then restart delivery: anabranch cluster transfer 0, or restart the leading node
2. not read: retail.sales, stopped: retention: offsets 100-250 are gone
   -> records were deleted from Kafka before they were read: identify the records, then accept the loss with 'anabranch cluster accept-gap', or see docs/operate/on-call.md, Gaps
`},
		{"another Kafka cluster", func(s *clusterStatus) {
			s.Nodes[0].Groups[0].Delivery = "stopped: the Kafka cluster was replaced: the brokers have the cluster id B"
			s.Inputs = append(s.Inputs, clusterapi.InputBody{Name: "retail.sales", State: "stopped: topic_recreated: offsets from 9 are gone"})
		}, `1. the Kafka cluster was replaced: the brokers have the cluster id B; group 0: 0 output records are waiting for delivery to Kafka; not read: retail.sales
   -> decisions are kept; if kafka.brokers is wrong, correct it; to continue on this Kafka, run 'anabranch cluster switch-kafka --dry-run': see docs/operate/kafka-failover.md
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
		}, `1. group 0: 3 output records are waiting for delivery to Kafka, the oldest from 2026-06-01T02:59:29Z
   -> check the brokers for open or slow transactions; the leader's log shows its delivery attempts
2. node n3: its clock is -700ms off the clock of n2
   -> fix time synchronisation on that node; a leader steps down if its clock is more than a second off
`},
		{"other settings", func(s *clusterStatus) { s.Nodes[0].Differs = "delivery is at_least_once, not exactly_once" },
			`1. node n1 has settings that differ from n2: delivery is at_least_once, not exactly_once
   -> make the configurations match and restart the misconfigured node; until then each leader uses its own settings
`},
		{"changing members", func(s *clusterStatus) {
			s.Nodes[0].State, s.Nodes[1].State, s.Nodes[2].State = "joining", "draining", "leaving"
		}, `1. node n1 is joining: it is being added to one group at a time
   -> wait; if the node is not wanted or stays unreachable, run: anabranch cluster remove n1
2. node n2 is drained: it still replicates, but leads no group
   -> anabranch cluster remove n2, or return the node to service: anabranch cluster drain n2 --undo
3. node n3 is being removed
   -> wait; if the removal stalls, the leaders' logs say why the node's replicas have not moved
`},
		{"damaged replica", func(s *clusterStatus) {
			n := &s.Nodes[2]
			n.Ready, n.NotReady = false, "group 0 has a new replica on this node: catching up"
			n.Groups[0].Role, n.Groups[0].Replica, n.Groups[0].Damaged = "joining", "n3.2", "catching up"
		}, `1. group 0 on node n3 has a new replica that does not vote yet: catching up
   -> wait: the replica is copied from the leader automatically; until then do not stop another node: the cluster would lose its quorum. Then check that node's disk and its quarantine directory
`},
		{"damaged replica that can't be replaced yet", func(s *clusterStatus) {
			s.lose(1)
			g := &s.Nodes[2].Groups[0]
			g.Role, g.Damaged = "damaged", "record 7 is bad; n2 does not answer: 2 of 3 members would have to be healthy. The files stay as they are"
		}, `1. node n2 is unreachable: connection refused
   -> start the node if its process has exited (the end of its log says why), otherwise check the network path to n2:8471; too few nodes are healthy for a quorum: do not stop any node
2. the replica of group 0 on node n3 is corrupt: record 7 is bad; n2 does not answer: 2 of 3 members would have to be healthy. The files stay as they are
   -> start any nodes that are down, and delete nothing: these files may be the only copy of acknowledged writes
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
	if got := s.formatDiagnosis(now); !strings.Contains(got, "the cluster keeps running, and can tolerate losing 1 more of its nodes") {
		t.Errorf("one of five lost:\n%s", got)
	}
}

func TestClockOfAskedNodeIsOff(t *testing.T) {
	s := clusterStatus{ClusterBody: clusterapi.ClusterBody{Node: "n1", Nodes: []clusterapi.NodeBody{
		{Node: "n1", Ready: true}, {Node: "n2", Ready: true, ClockAheadUS: -9e6}, {Node: "n3", Ready: true, ClockAheadUS: -9e6 - 1}}}}
	if list := s.FindProblems(time.Now()); len(list) != 1 || list[0].Message != "node n1: its clock is 9s off the clock of n2" {
		t.Errorf("troubles = %v; want n1 alone blamed", list)
	}
}

func TestLeaderThatDoesNotServeIsTrouble(t *testing.T) {
	s := clusterStatus{ClusterBody: clusterapi.ClusterBody{Node: "n1", Nodes: []clusterapi.NodeBody{{Node: "n1", NotReady: "group 0 has no leader", Groups: []clusterapi.GroupBody{{Role: "leader"}}}}}}
	if got := s.formatDiagnosis(time.Now()); !strings.Contains(got, "n1 is not ready") {
		t.Errorf("verdict = %s; want the node named as not ready", got)
	}
}
