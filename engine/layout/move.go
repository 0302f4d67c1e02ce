package layout

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
)

// Configuration is a group's committed Raft configuration, by node, as its leader has just confirmed it.
type Configuration struct {
	Voters    []string `v:"voters"`
	Nonvoters []string `v:"nonvoters"`
}

// BeginMove returns the next version of a layout that has no move, or nil if no replica should or can move.
func (l *Layout) BeginMove(nodes []Node) *Layout {
	m := planner{Layout: l, nodes: nodes}.chooseMove()
	if m == nil {
		return nil
	}
	next := l.Clone()
	next.Version++
	next.Move = m
	if m.Retiring = m.To == ""; !m.Retiring {
		next.addHolder(int(m.Group), m.To)
	}
	return next
}

// ContinueMove returns the next version of a layout that has a move, or nil if the move's stage is not over.
// A move to a node that is down waits until the node is back, or counts as unfit.
func (l *Layout) ContinueMove(nodes []Node, c Configuration) *Layout {
	next := l.Clone()
	next.Version++
	m, p := next.Move, planner{Layout: l, nodes: nodes}
	switch {
	case m.Retiring:
		if (slices.Contains(c.Voters, m.From) || slices.Contains(c.Nonvoters, m.From)) && !planted.Is("layout: files deleted before the replica has left") {
			return nil
		}
		g := &next.Groups[m.Group]
		g.Holders, next.Move = without(g.Holders, m.From), nil
	case p.mustCallOff(m, c):
		m.From, m.To, m.Retiring = m.To, "", true
	case p.findNode(m.To).Down:
		return nil
	case !slices.Contains(c.Voters, m.To) && !planted.Is("layout: old replica retired before the new one votes"):
		return nil
	case m.From == "", !p.keepsMajority(int(m.Group), m.From): // then From stays until a later move can take it
		next.Move = nil
	default:
		m.Retiring = true
	}
	return next
}

// mustCallOff reports whether a copy is of no use any more, or holds up moves that matter more.
func (p planner) mustCallOff(m *Move, c Configuration) bool {
	to := p.findNode(m.To)
	switch {
	case to.Leaving:
		return true
	case !to.Down && slices.Contains(c.Voters, m.To): // the copy is complete
		return false
	case to.Unfit:
		return !planted.Is("layout: a move waits for a dead node")
	case p.findNode(m.From).Down: // it gives the group a replica that it lacks
		return false
	}
	urgent := p.chooseMove()
	return urgent != nil && urgent.Group != m.Group && p.findNode(urgent.From).Lost
}

// IsStuck reports whether the group of the running move has no majority. That move can then neither end nor be called off.
func (l *Layout) IsStuck(nodes []Node) bool {
	if l.Move == nil {
		return false
	}
	group := int(l.Move.Group)
	return !planner{Layout: l, nodes: nodes}.hasMajority(group, l.ListStableHolders(group))
}

// CountMoves returns how many moves are left, the one under way included, if the nodes stay as they are.
func (l *Layout) CountMoves(nodes []Node) int {
	_, count := l.finishMoves(nodes)
	return count
}

// ListKeptGroups returns the groups that a node still holds after all moves, if the nodes stay as they are.
func (l *Layout) ListKeptGroups(node string, nodes []Node) (groups []int) {
	end, _ := l.finishMoves(nodes)
	for g := range end.Groups {
		if end.Holds(node, g) {
			groups = append(groups, g)
		}
	}
	return groups
}

func (l *Layout) finishMoves(nodes []Node) (end *Layout, count int) {
	for next := l.Clone(); next != nil; next = end.BeginMove(nodes) {
		end = next
		if m := end.Move; m != nil {
			g := &end.Groups[m.Group]
			g.Holders, end.Move = without(g.Holders, m.From), nil
			count++
		}
	}
	return end, count
}
