package replay

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// lane names the queue from one shard to another.
type lane struct{ from, to state.Shard }

// findLane returns the lane whose messages an item carries or acknowledges.
func (gs groups) findLane(it *core.Item) (l lane, ok bool) {
	var from, to uint64
	switch {
	case it.Lane != nil:
		from, to = it.Lane.From, it.Lane.To
	case it.LaneAck != nil:
		from, to = it.LaneAck.From, it.LaneAck.To
	default:
		return lane{}, false
	}
	return lane{state.Shard(from), state.Shard(to)}, max(from, to) < gs.countShards()
}

// The numbers of a lane are rows of its two shards, and move with them.
func (gs groups) readSender(l lane) (acked, sent uint64) {
	return gs.findOwner(l.from).core.Causes().LaneRange(l.from, l.to)
}

func (gs groups) readReceiver(l lane) (applied uint64) {
	return gs.findOwner(l.to).core.Causes().LaneApplied(l.from, l.to)
}

// haveCauses reports whether everything has happened that made the leader of g propose an entry.
func (gs groups) haveCauses(g *group, e *core.Entry) bool {
	if len(gs) == 1 {
		return true
	}
	for i := range e.Items {
		if !gs.haveCause(g, &e.Items[i]) {
			return false
		}
	}
	return true
}

func (gs groups) haveCause(g *group, it *core.Item) bool {
	switch l, onLane := gs.findLane(it); {
	case onLane && it.Lane != nil:
		_, sent := gs.readSender(l)
		isDropped := it.Lane.Incarnation != g.Config.Incarnation
		return isDropped || it.Lane.First+uint64(len(it.Lane.Messages)) <= sent+1 || planted.Is("replay: message applied before it was sent")
	case onLane:
		// An acknowledgement of what was never sent has no cause to wait for. It halts the group, as it did then.
		_, sent := gs.readSender(l)
		return it.LaneAck.Through <= gs.readReceiver(l) || it.LaneAck.Through > sent
	case it.Import != nil:
		return gs.haveFrozen(it.Import) || planted.Is("replay: shard imported before it was frozen")
	case it.Control != nil && (it.Control.Kind == core.ControlThaw || it.Control.Kind == core.ControlPlaced):
		return gs.haveEndedMove(g, it.Control)
	}
	return true
}

// haveFrozen reports whether a shard's old group has got as far as it was when it sent a piece or a cancellation.
func (gs groups) haveFrozen(piece *core.Import) bool {
	if piece.From >= uint64(len(gs)) {
		return true
	}
	old := gs[piece.From]
	if old.applied < piece.Move {
		return false
	}
	m, isFrozen := old.findFrozen(piece.Shard, piece.Move)
	return !isFrozen || piece.Cancel || m.Records+m.Messages == 0
}

// haveEndedMove reports whether the new group has cancelled the move that a control thaws, or finished the one that it gives up.
func (gs groups) haveEndedMove(g *group, k *core.Control) bool {
	m, isFrozen := g.findFrozen(k.Shard, k.Move)
	switch {
	case !isFrozen: // the control is refused
		return true
	case k.Kind == core.ControlThaw:
		return gs[m.To].core.Causes().HasCancelled(m)
	}
	return gs[m.To].core.Causes().PlacementOf(m.Shard).Version >= m.Version
}

func (g *group) findFrozen(shard, move uint64) (m core.Move, ok bool) {
	m, ok = g.core.MoveOf(state.Shard(shard))
	return m, ok && m.Phase == core.PhaseFrozen && m.Move == move
}
