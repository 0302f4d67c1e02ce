package clusterapi

import (
	"fmt"
	"slices"
	"strings"
)

// How the reasons begin for which a node is in no cluster.
const (
	waitingForInit = "waiting for cluster init"
	notJoined      = "a cluster is there, but can't be joined"
)

// diagnoseFormation explains why the queried node is in no cluster, or returns nil if it is in one.
func (s *ClusterBody) diagnoseFormation() []Finding {
	t := Finding{Code: codeNotFormed, Severity: severityStopped}
	switch {
	case !strings.HasPrefix(s.NotReady, waitingForInit) && !strings.HasPrefix(s.NotReady, notJoined):
		return nil
	case s.isStranger():
		peer := "PEER"
		if i := slices.IndexFunc(s.Nodes, func(n NodeBody) bool { return n.Node == s.Node }); i >= 0 {
			peer = s.Nodes[i].Peer
		}
		t.Message = fmt.Sprintf("node %s is not a member of cluster %s, which is already running", s.Node, s.Cluster)
		t.Action = fmt.Sprintf("add the node, with a member's address in --addr: anabranch cluster add %s %s", s.Node, peer)
	case strings.HasPrefix(s.NotReady, notJoined):
		t.Message = fmt.Sprintf("node %s is not ready: %s", s.Node, s.NotReady)
		t.Action = "fix the reported cause; the node keeps trying to join"
		if containsAny(s.NotReady, "does not fit", "feature level") {
			t.Action = "give the node the same settings and build as the members, and restart it"
		}
	default:
		t.Message = "the cluster has not been created: its nodes are " + waitingForInit
		t.Action = "create the cluster once, when all nodes are running: anabranch cluster init"
		silent := slices.DeleteFunc(slices.Clone(s.Nodes), func(n NodeBody) bool { return n.Unreachable == "" })
		if len(silent) > 0 { // they may have a cluster, which this node then joins
			t.Message = fmt.Sprintf("node %s is %s, and %s unreachable: %s", s.Node, waitingForInit,
				formatSubject("node", listNames(silent), "is", "are"), silent[0].Unreachable)
			t.Action = "start all nodes; then, if the cluster is new: anabranch cluster init"
		}
	}
	return []Finding{t}
}

// isStranger reports whether a cluster has turned the queried node away.
func (s *ClusterBody) isStranger() bool {
	refusal := "node " + s.Node + " is not a member"
	return strings.Contains(s.NotReady, refusal) || slices.ContainsFunc(s.Nodes, func(n NodeBody) bool { return strings.Contains(n.Unreachable, refusal) })
}

// diagnoseReadiness reports the nodes that are not ready for a reason that no listed problem explains.
func (s *ClusterBody) diagnoseReadiness(listed []Finding) (list []Finding) {
	unexplained := slices.DeleteFunc(slices.Clone(s.Nodes), func(n NodeBody) bool {
		return n.Ready || s.hasOwnProblem(&n) || n.FindSharedCause(listed) != nil
	})
	for _, alike := range groupBy(unexplained, func(n NodeBody) string { return n.NotReady }) {
		list = append(list, Finding{codeNodeNotReady, severityNotice, formatSubject("node", listNames(alike), "is", "are") + " not ready: " + alike[0].NotReady,
			"wait while the node makes progress; docs/operate/on-call.md explains each reason"})
	}
	return list
}

func (s *ClusterBody) hasOwnProblem(n *NodeBody) bool {
	return n.Unreachable != "" || n.State == "joining" || n.findBlockingAlarm() != "" ||
		slices.ContainsFunc(n.Groups, func(g GroupBody) bool { return s.IsDamaged(n, &g) })
}

// findBlockingAlarm returns the code of the alarm for which the node is not ready, or "".
func (n *NodeBody) findBlockingAlarm() string {
	for _, a := range n.Alarms {
		if strings.HasPrefix(n.NotReady, a.Message) {
			return a.Code
		}
	}
	return ""
}

// FindSharedCause returns the problem for which the node is not ready although nothing is wrong with the node
// itself, such as an outage of Kafka or a lost majority. It returns nil if there is none.
func (n *NodeBody) FindSharedCause(problems []Finding) *Finding {
	var causes []string
	switch why, alarm := n.NotReady, n.findBlockingAlarm(); {
	case slices.Contains(kafkaCodes, alarm):
		causes = append([]string{alarm}, kafkaCodes...)
	case strings.HasPrefix(why, "inputs: "):
		causes = append([]string{codeNoLeader, codeHalted, alarmPaused, alarmDiskFull}, kafkaCodes...)
	case strings.HasSuffix(why, " is halted"):
		causes = []string{codeHalted}
	case containsAny(why, " has no leader", " is being opened", " are being asked how far they are"):
		causes = []string{codeNoLeader, alarmDiskFull}
	}
	for _, code := range causes {
		if i := slices.IndexFunc(problems, func(f Finding) bool { return f.Code == code && f.Severity != severityNotice }); i >= 0 {
			return &problems[i]
		}
	}
	return nil
}
