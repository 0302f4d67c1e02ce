package cluster

import (
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/layout"
)

// describeAbsences says what becomes of the replicas of each member that nobody hears, unless it is being removed.
func (lc *LayoutController) describeAbsences(l *layout.Layout, nodes []layout.Node) (list []connectors.Absence) {
	witnesses := lc.peers.ListWitnesses()
	for _, n := range nodes {
		away := time.Duration(witnesses.MeasureAbsence(n.ID)) * time.Microsecond
		if away == 0 || n.Leaving || l.Factor == 0 {
			continue
		}
		a := connectors.Absence{Node: n.ID, Away: away, Replicas: l.CountReplicas(n.ID)}
		switch {
		case n.Draining:
			a.Stage = connectors.AbsenceMaintenance
		case !n.Lost:
			a.Stage, a.HealsIn = connectors.AbsenceAwaited, max(0, lc.cfg.HealAfter-away)
		case a.Replicas == 0:
			a.Stage = connectors.AbsenceHealed
		case len(l.ListKeptGroups(n.ID, nodes)) == a.Replicas, l.IsStuck(nodes):
			a.Stage = connectors.AbsenceBlocked
		default:
			a.Stage = connectors.AbsenceHealing
		}
		list = append(list, a)
	}
	return list
}

// explainLackOfRoom names a move that only a lack of disk space prevents, or returns "".
func explainLackOfRoom(l *layout.Layout, nodes []layout.Node) string {
	if l.Move != nil || l.BeginMove(nodes) != nil {
		return ""
	}
	roomy := slices.Clone(nodes)
	for i := range roomy {
		roomy[i].Barred, roomy[i].Unfit = nil, false
	}
	next := l.BeginMove(roomy)
	if next == nil {
		return ""
	}
	return fmt.Sprintf("node %s %s for a replica of group %d", next.Move.To, connectors.LacksRoom, next.Move.Group)
}

// CountLostReplicas returns how many replicas are on lost nodes, and not made anew yet.
func (lc *LayoutController) CountLostReplicas() (count int) {
	id := lc.dir.Identity()
	if factorOf(id.Layout) == 0 {
		return 0
	}
	for _, n := range lc.membership.listRepairedNodes(id.MemberList()) {
		if n.Lost {
			count += id.Layout.CountReplicas(n.ID)
		}
	}
	return count
}

// logHealing says why a move has begun that nobody has asked for.
func (lc *LayoutController) logHealing(m *layout.Move, nodes []layout.Node) {
	for _, n := range nodes {
		if m != nil && !m.Retiring && m.From == n.ID && n.Lost && !n.Leaving {
			lc.cfg.Log.Warn("rebuilding a lost node's replica",
				"group", m.Group, "node", m.From, "on", m.To, "heal_after", lc.cfg.HealAfter.String())
		}
	}
}
