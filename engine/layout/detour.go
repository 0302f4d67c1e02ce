package layout

import "slices"

// A copy may keep failing on a node that answers. Since one replica moves at a time, it would hold up all others.
// So the moves go around such nodes, the suspects, and turn to them only when nothing else is left to do.

// BeginMoveAround is [Layout.BeginMove], but prefers any move that copies nothing to a suspect.
func (l *Layout) BeginMoveAround(suspects []string, nodes []Node) *Layout {
	if next := l.BeginMove(markUnfit(nodes, suspects)); next != nil || len(suspects) == 0 {
		return next
	}
	return l.BeginMove(nodes)
}

// ContinueMoveAround is [Layout.ContinueMove], but calls off a stalled copy to a suspect if another move can then begin.
func (l *Layout) ContinueMoveAround(suspects []string, isStalled bool, nodes []Node, c Configuration) *Layout {
	if wary := markUnfit(nodes, suspects); isStalled && l.undoCopy().BeginMove(wary) != nil {
		return l.ContinueMove(wary, c)
	}
	// The other suspects stay unfit, or this move would give way to one that is then not begun.
	return l.ContinueMove(markUnfit(nodes, without(suspects, l.Move.To)), c)
}

// undoCopy returns the layout as it was before its move.
func (l *Layout) undoCopy() *Layout {
	before := l.Clone()
	g := &before.Groups[l.Move.Group]
	g.Holders, before.Move = without(g.Holders, l.Move.To), nil
	return before
}

func markUnfit(nodes []Node, ids []string) []Node {
	marked := slices.Clone(nodes)
	for i, n := range marked {
		marked[i].Unfit = n.Unfit || slices.Contains(ids, n.ID)
	}
	return marked
}
