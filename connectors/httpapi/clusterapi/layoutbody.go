package clusterapi

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/connectors"
)

// LayoutBody says on which nodes the groups live, and how far their replicas are in following the nodes.
type LayoutBody struct {
	// The active replication factor; 0 puts every group on every node.
	Factor int `json:"replication_factor" doc:"the active replication factor; 0 puts every group on every node"`
	// Healthy: absent.
	Waiting string `json:"waiting,omitempty" doc:"why the configured replication factor is not active"`
	// Healthy: absent.
	Blocked string     `json:"blocked,omitempty" doc:"why a required replica move cannot start, for example during a node removal"`
	Holders [][]string `json:"holders,omitempty" doc:"for each group, the nodes that have or are receiving a replica"`
	// Healthy: 0.
	MovesLeft int `json:"moves_left" doc:"remaining replica moves, including the current move"`
	// The current replica move.
	Move *ReplicaMoveBody `json:"move,omitempty"`
	// Healthy: absent.
	Absences []AbsenceBody `json:"absences,omitempty" doc:"the nodes that no other node can reach"`
}

// ReplicaMoveBody is the one replica that is moving.
type ReplicaMoveBody struct {
	// The group whose replica moves.
	Group int `json:"group"`
	// The source node. Absent if the group only gains a replica.
	From string `json:"from,omitempty" doc:"the source node; absent if the group only gains a replica"`
	// The destination node. Absent if the group only loses a replica.
	To string `json:"to,omitempty" doc:"the destination node; absent if the group only loses a replica"`
	// Whether the new replica is still being copied, or the old replica is being removed.
	Stage string `json:"stage" enum:"copying,retiring"`
	// How much of the group's snapshot is copied.
	CopiedBytes int64 `json:"copied_bytes,omitempty"`
	// The size of the snapshot to copy. Absent if the replica can catch up from the log.
	TotalBytes int64  `json:"total_bytes,omitempty" doc:"size of the snapshot to copy; absent if the replica can catch up from the log"`
	Waiting    string `json:"waiting,omitempty" doc:"what is blocking the move"`
}

// layoutOf adds to a layout what only the leader of the moving group knows.
func layoutOf(l *connectors.Layout, nodes []connectors.NodeStatus) *LayoutBody {
	if l == nil {
		return nil
	}
	b := &LayoutBody{Factor: l.Factor, Waiting: l.Waiting, Blocked: l.Blocked, Holders: l.Holders, MovesLeft: l.MovesLeft}
	for _, a := range l.Absences {
		b.Absences = append(b.Absences, absenceOf(a))
	}
	m := l.Move
	if m == nil {
		return b
	}
	b.Move = &ReplicaMoveBody{Group: m.Group, From: m.From, To: m.To, Stage: m.Stage, Waiting: m.Waiting}
	for _, n := range nodes {
		for _, g := range n.Groups {
			if g.Group == m.Group && g.CopyBytes > 0 {
				b.Move.CopiedBytes, b.Move.TotalBytes = g.CopiedBytes, g.CopyBytes
			}
		}
	}
	return b
}

// CountGroups returns how many groups the cluster has, of which the node that answers may hold only some.
func (s *ClusterBody) CountGroups() int {
	if s.Layout == nil {
		return len(s.Groups)
	}
	return max(len(s.Groups), len(s.Layout.Holders))
}

func (l *LayoutBody) lacksRoom() bool { return strings.Contains(l.Blocked, connectors.LacksRoom) }

// IsMoving reports whether a node's replica of a group is arriving or leaving.
func (l *LayoutBody) IsMoving(node string, group int) bool {
	return l != nil && l.Move != nil && l.Move.Group == group && (l.Move.To == node || l.Move.From == node)
}

// IsDrainedGroup reports whether a group lives only on nodes that are drained or leaving, so that one of those has to lead it.
func (s *ClusterBody) IsDrainedGroup(group int) bool {
	l := s.Layout
	return l != nil && group < len(l.Holders) && !slices.ContainsFunc(s.Nodes, func(n NodeBody) bool {
		return n.State == "member" && slices.Contains(l.Holders[group], n.Node) && !l.IsMoving(n.Node, group)
	})
}

// diagnoseLayout reports a factor, a move or a removal that waits, a group that no node reports on, and one
// that would not outlive a zone.
func (s *ClusterBody) diagnoseLayout() (list []Finding) {
	l := s.Layout
	if l == nil {
		return nil
	}
	if l.Waiting != "" {
		list = append(list, Finding{codeFactorWaits, severityNotice, l.Waiting,
			"the replication factor takes effect once all nodes are reachable and have the same " +
				"cluster.replication_factor, and no upgrade or move is in progress"})
	}
	switch {
	case l.Blocked == "":
	case !l.lacksRoom():
		list = append(list, Finding{codeRemovalWaits, severityNotice, l.Blocked,
			"start the unreachable nodes, or remove them with 'anabranch cluster remove NODE --force'"})
	case !slices.ContainsFunc(l.Absences, AbsenceBody.LacksReplicas): // or else the lost node's line says it
		list = append(list, Finding{codeRemovalWaits, severityNotice, l.Blocked, "enlarge that disk, or add a node"})
	}
	if m := l.Move; m != nil && m.Waiting != "" {
		list = append(list, Finding{codeMoveWaits, severityNotice,
			fmt.Sprintf("no other replica can move until the move of group %d to node %s finishes", m.Group, m.To), m.Waiting})
	}
	reported := s.CommitIndexes()
	for g, holders := range l.Holders {
		if _, ok := reported[g]; !ok && len(s.Nodes) > 0 {
			list = append(list, Finding{codeNoLeader, severityStopped,
				fmt.Sprintf("group %d has no leader: nothing is decided; its replicas are on %s, and none is reachable",
					g, strings.Join(holders, ", ")),
				"start those nodes: the group can't resume without them, and no data is lost meanwhile"})
		}
		if zone := s.findVitalZone(holders); zone != "" && l.MovesLeft == 0 {
			list = append(list, Finding{codeZoneCrowded, severityNotice,
				fmt.Sprintf("group %d would lose its quorum without zone %s", g, zone),
				"use three replicas or more, and nodes in three zones"})
		}
	}
	return list
}

// findVitalZone returns a zone without which the holders are no majority, if the nodes name more than one zone.
func (s *ClusterBody) findVitalZone(holders []string) (vital string) {
	zones, held := map[string]bool{}, map[string]int{}
	for _, n := range s.Nodes {
		if n.Zone == "" {
			continue
		}
		zones[n.Zone] = true
		if slices.Contains(holders, n.Node) {
			if held[n.Zone]++; 2*held[n.Zone] >= len(holders) {
				vital = n.Zone
			}
		}
	}
	if len(zones) < 2 {
		return ""
	}
	return vital
}

// countSpareNodes returns how many more nodes may be lost, whichever they are, with every group keeping its majority.
func (s *ClusterBody) countSpareNodes() int {
	var all, sound []string
	for _, n := range s.Nodes {
		all = append(all, n.Node)
		isDamaged := func(g GroupBody) bool { return g.Damaged != "" && !s.Layout.IsMoving(n.Node, g.Group) }
		if n.Unreachable == "" && len(n.Groups) > 0 && !n.hasFullDisk() && !slices.ContainsFunc(n.Groups, isDamaged) {
			sound = append(sound, n.Node)
		}
	}
	if s.Layout == nil || len(s.Layout.Holders) == 0 {
		return len(sound) - (len(all)/2 + 1)
	}
	spare := len(all)
	for g, holders := range s.Layout.Holders {
		if m := s.Layout.Move; m != nil && m.Group == g && m.Stage == connectors.MoveCopying { // the new replica has no vote
			holders = slices.DeleteFunc(slices.Clone(holders), func(node string) bool { return node == m.To })
		}
		left := slices.DeleteFunc(slices.Clone(holders), func(node string) bool { return !slices.Contains(sound, node) })
		spare = min(spare, len(left)-(len(holders)/2+1))
	}
	return spare
}
