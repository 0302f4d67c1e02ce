package clusterapi

import (
	"cmp"
	"fmt"
	"time"

	"anabranch.dev/connectors"
)

// AbsenceBody is a member that no other hears, and what becomes of its replicas.
type AbsenceBody struct {
	// The node's id.
	Node string `json:"node"`
	// The stage of healing. See docs/operate/growing.md#healing.
	Stage          string `json:"stage" enum:"awaited,maintenance,healing,blocked,healed"`
	AwaySeconds    int    `json:"away_seconds" doc:"how long the node has been unreachable"`
	HealsInSeconds int    `json:"heals_in_seconds,omitempty" doc:"in stage awaited: the time until the node is considered lost"`
	Replicas       int    `json:"replicas" doc:"replicas still assigned to the node"`
}

func absenceOf(a connectors.Absence) AbsenceBody {
	return AbsenceBody{Node: a.Node, Stage: a.Stage, AwaySeconds: int(a.Away.Seconds()), HealsInSeconds: int(a.HealsIn.Seconds()), Replicas: a.Replicas}
}

// LacksReplicas reports whether the node is lost, and some of its replicas are not made anew yet.
func (a AbsenceBody) LacksReplicas() bool {
	return a.Stage == connectors.AbsenceHealing || a.Stage == connectors.AbsenceBlocked
}

// FindAbsence returns an absence without a stage for a node that some member hears, and in a cluster that does not heal.
func (l *LayoutBody) FindAbsence(node string) AbsenceBody {
	if l != nil {
		for _, a := range l.Absences {
			if a.Node == node {
				return a
			}
		}
	}
	return AbsenceBody{}
}

// diagnoseAbsence explains a member that is away, and what the cluster does about that by itself.
func (s *ClusterBody) diagnoseAbsence(n *NodeBody) Finding {
	why := n.Unreachable
	t := Finding{codeNodeUnreachable, severityUnsafe,
		fmt.Sprintf("node %s is unreachable: %s", cmp.Or(n.Node, n.Peer), why), adviseRevival(n)}
	a := s.Layout.FindAbsence(n.Node)
	lost := fmt.Sprintf("node %s is considered lost after being unreachable for %v", n.Node,
		time.Duration(a.AwaySeconds)*time.Second)
	switch a.Stage {
	case connectors.AbsenceAwaited:
		if a.Replicas > 0 {
			t.Action += fmt.Sprintf("; in %v its replicas will be rebuilt, if another node has space",
				time.Duration(a.HealsInSeconds)*time.Second)
		}
	case connectors.AbsenceMaintenance:
		t.Message = fmt.Sprintf("node %s is drained and unreachable, so its replicas are not rebuilt elsewhere: %s",
			n.Node, why)
		t.Action = fmt.Sprintf("start the node after its maintenance, "+
			"or let other nodes rebuild its replicas with 'anabranch cluster drain %s --undo'", n.Node)
	case connectors.AbsenceHealing:
		t.Message = fmt.Sprintf("%s, and its replicas are being rebuilt (%d left): %s", lost, a.Replicas, why)
		t.Action = "wait"
		if m := s.Layout.Move; m != nil && m.Waiting != "" {
			t.Action = m.Waiting
		}
	case connectors.AbsenceBlocked:
		t.Message = fmt.Sprintf("%s, and no other node can take its replicas: %s", lost, why)
		t.Action = s.adviseOnBlockedHealing()
	case connectors.AbsenceHealed:
		t.Severity, t.Message = severityNotice, fmt.Sprintf("%s, and no group needs it any more: %s", lost, why)
		t.Action = fmt.Sprintf("start the node, and replicas move back to it; if it is permanently lost, run: "+
			"anabranch cluster remove %s --force", n.Node)
		return t
	}
	t.Action += "; " + s.describeMargin()
	return t
}

func (s *ClusterBody) adviseOnBlockedHealing() string {
	const addNode = "start a new node with enough disk space and add it with 'anabranch cluster add'"
	switch {
	case s.countSpareNodes() < 0:
		return "start the node, or fix the other nodes of its groups, because rebuilding a replica needs a quorum"
	case s.Layout.lacksRoom():
		return "start the node; or, because " + s.Layout.Blocked + ", enlarge that disk, or " + addNode
	}
	return "start the node, or " + addNode
}

func adviseRevival(n *NodeBody) string {
	advice := "start the node if its process has exited (the end of its log says why), " +
		"otherwise check the network path to " + n.Peer
	switch {
	case isCertificateFault(n.Unreachable):
		return adviceCertificates
	case containsAny(n.Unreachable, "deadline exceeded", "timeout"): // a frozen process keeps its port
		return "restart the node if it hangs, " + advice
	}
	return advice
}
