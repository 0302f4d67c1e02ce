package layout

import (
	"slices"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// Silence says for how long a node has not answered one witness.
type Silence struct {
	Node   string     `v:"node"`
	Length state.Time `v:"length"`
	// WasNeverHeard is set if the witness has started since, so that the node may be away for much longer.
	WasNeverHeard bool `v:"was_never_heard"`
}

// Testimony is what one member says of the others. It hears those that it does not list.
type Testimony []Silence

// Find returns the silence of a node, which has no length if the witness hears it.
func (t Testimony) Find(node string) Silence {
	if i := slices.IndexFunc(t, func(s Silence) bool { return s.Node == node }); i >= 0 {
		return t[i]
	}
	return Silence{}
}

// Witnesses are the testimonies of the node that asks, which comes first, and of all members that answer it.
type Witnesses []Testimony

// MeasureAbsence returns for how long a node has been away: two witnesses have missed it for that long, and none has heard it since.
//
// One witness is too few, because its own link may be at fault. Not all are needed, or a member
// that restarts again and again would keep the cluster from healing.
func (w Witnesses) MeasureAbsence(node string) state.Time {
	if planted.Is("layout: the leader alone decides that a node is lost") {
		return w[0].Find(node).Length
	}
	if len(w) < 2 {
		return 0
	}
	var lengths []state.Time
	for _, t := range w {
		lengths = append(lengths, t.Find(node).Length)
	}
	slices.Sort(lengths)
	absence := lengths[len(lengths)-2]
	for _, t := range w {
		if s := t.Find(node); !s.WasNeverHeard {
			absence = min(absence, s.Length)
		}
	}
	return absence
}

// targetPatience is how long a move waits for the node that it goes to. That is enough for a restart.
const targetPatience = 10 * state.Second

// JudgeNode notes what follows from the silence of a node that is down.
func (w Witnesses) JudgeNode(n *Node, healAfter state.Time) {
	// The node that directs a move must hear its target, whatever the others hear.
	n.Unfit = w[0].Find(n.ID).Length >= min(targetPatience, healAfter)
	if planted.Is("layout: a node is lost as soon as it is away") {
		healAfter = 1
	}
	// Draining a node declares its maintenance.
	n.Lost = !n.Draining && w.MeasureAbsence(n.ID) >= healAfter
}
