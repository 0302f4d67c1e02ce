package sim

import (
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// handover drives a shard's move from the group it leaves, and then deletes its rows
// there. It mirrors what engine/node does.
type handover struct {
	l        *leadership
	mv       core.Move
	deadline state.Time // after it the move is aborted
	aborting bool
	pieces   []*core.Import
	at       int
	gone     bool // the new group has it
}

// scheduleMoves starts moves of random shards until healing.
func (w *world) scheduleMoves() {
	if !w.moving {
		return
	}
	w.runAfter(w.randomTime(100*state.Millisecond, state.Second)*state.Time(w.cfg.Spacing), func() {
		if w.healed == 0 {
			w.moveShard()
			w.scheduleMoves()
		}
	})
}

func (w *world) moveShard() {
	if w.cfg.Groups == 1 { // after a regrouping
		return
	}
	s := state.Shard(w.rng.IntN(w.cfg.Shards))
	from := w.groupOf(s)
	to := (from + 1 + w.rng.IntN(w.cfg.Groups-1)) % w.cfg.Groups
	if l := w.presumedLeader(from); l != nil {
		l.proposeControl(core.Control{Kind: core.ControlMove, Shard: uint64(s), Group: uint64(to)})
	}
}

// recordPlacement records an entry's shard changes when the first replica applies it.
func (g *group) recordPlacement(changes []core.ShardChange) {
	w := g.w
	for i := range changes {
		ch := &changes[i]
		w.tracef("g%d shard %d %s", g.id, ch.Shard, ch.Change)
		switch ch.Change {
		case core.ShardFrozen:
			if w.countPath("move begun"); w.sharding.IsReserved(ch.Shard) {
				w.failf("g%d: reserved shard %d begins to move", g.id, ch.Shard)
			}
		case core.ShardThawed:
			w.countPath("move called off")
		case core.ShardPlaced:
			if p := &w.placements[ch.Shard]; ch.Version > p.Version {
				w.countPath("move done")
				w.previousGroup[ch.Shard] = p.Group
				*p = core.Placement{Shard: ch.Shard, Group: ch.Group, Version: ch.Version}
			}
		}
	}
}

// startHandovers starts a handover for each outgoing move that has none.
func (l *leadership) startHandovers() {
	for _, mv := range l.r.core.Moves() {
		if mv.Phase == core.PhaseImporting || l.handovers[mv.Shard] != nil {
			continue
		}
		h := &handover{l: l, mv: mv, deadline: l.w.now + l.w.randomTime(200*state.Millisecond, 3*state.Second)}
		l.handovers[mv.Shard] = h
		if mv.Phase == core.PhaseSweeping { // there is no hurry
			h.advanceAfter(0, 600*state.Millisecond)
		} else {
			h.advanceAfter(0, 20*state.Millisecond)
		}
	}
}

func (h *handover) advanceAfter(low, high state.Time) {
	h.l.w.runAfter(h.l.w.randomTime(low, high), h.advanceMove)
}

func (h *handover) advanceMove() {
	l := h.l
	if !l.isActive() || l.handovers[h.mv.Shard] != h {
		return
	}
	now, ok := l.moveOf(h.mv)
	leads := l.r.g.leader == l // a deposed leader gets no rows to read
	switch {
	case !ok || now.Phase != h.mv.Phase:
		delete(l.handovers, h.mv.Shard)
		l.startHandovers()
	case now.Phase == core.PhaseSweeping:
		if leads {
			h.sweepRows()
		}
		h.advanceAfter(100*state.Millisecond, 300*state.Millisecond)
	case h.gone:
		h.advanceAfter(5*state.Millisecond, 50*state.Millisecond)
	case h.aborting || l.w.now > h.deadline:
		h.abortMove()
	case now.Drained && (leads || h.pieces != nil):
		h.sendPiece()
	default:
		h.advanceAfter(5*state.Millisecond, 20*state.Millisecond)
	}
}

// moveOf returns the current state of a move, if it is still in progress.
func (l *leadership) moveOf(mv core.Move) (core.Move, bool) {
	for _, now := range l.r.core.Moves() {
		if now.Shard == mv.Shard && now.Move == mv.Move && now.Version == mv.Version {
			return now, true
		}
	}
	return core.Move{}, false
}

// sendPiece sends the next piece to the new group.
func (h *handover) sendPiece() {
	l := h.l
	if h.pieces == nil {
		h.pieces = leader.SplitImports(h.mv, l.r.core.Departure(h.mv.Shard), l.readShard(h.mv.Shard))
	}
	l.w.requestImport(h.mv.To, *h.pieces[h.at], func(code string, known bool) {
		switch {
		case !known:
			l.w.countPath("import without an answer")
			h.advanceAfter(50*state.Millisecond, 100*state.Millisecond)
			return
		case code == core.CodeNotYet:
			l.w.countPath("import not yet taken")
			h.advanceAfter(5*state.Millisecond, 20*state.Millisecond)
			return
		case code == core.CodeImportOver:
			h.gone = true
		case code == core.CodeImportNumber: // an answer was lost, or an earlier leader sent it
			l.w.countPath("import of a piece that was taken")
			h.at++
		case code == "":
			h.at++
			h.gone = h.at == len(h.pieces)
		default:
			l.w.countPath("import refused")
			h.aborting = true
		}
		h.aborting = h.aborting || h.at == len(h.pieces) && !h.gone
		h.advanceAfter(0, state.Millisecond)
	})
}

// abortMove cancels the import in the new group, then thaws the shard in this one.
func (h *handover) abortMove() {
	l := h.l
	im := core.Import{Shard: uint64(h.mv.Shard), From: uint64(h.mv.From), Move: h.mv.Move, Version: h.mv.Version, Cancel: true}
	l.w.requestImport(h.mv.To, im, func(code string, known bool) {
		switch {
		case !known || code != "" && code != core.CodeImportOver && code != core.CodeImportBarred:
		case code == core.CodeImportOver:
			l.w.countPath("move done before it was called off")
			h.gone = true
		case l.isActive():
			l.proposeControl(core.Control{Kind: core.ControlThaw, Shard: uint64(h.mv.Shard), Move: h.mv.Move})
		}
		h.advanceAfter(50*state.Millisecond, 100*state.Millisecond)
	})
}

// sweepRows deletes the rows that the shard has left behind.
func (h *handover) sweepRows() {
	for _, s := range leader.SplitSweeps(h.mv, h.l.readShard(h.mv.Shard)) {
		h.l.machines.Proposer.QueueMove(core.Item{Sweep: s})
	}
	h.l.driveMachines()
}

func (l *leadership) readShard(s state.Shard) (rows []state.StoredRow) {
	view := l.r.store.View()
	err := view.Stored(s, func(r state.StoredRow) bool {
		rows = append(rows, r)
		return true
	})
	if err == nil {
		err = view.Close()
	}
	if err != nil {
		l.w.failf("g%d: read shard %d: %w", l.r.g.id, s, err)
	}
	return rows
}

// requestImport sends an import step to another group. Its outcome may stay unknown.
func (w *world) requestImport(group int, im core.Import, then func(code string, known bool)) {
	w.commands++
	im.ID = fmt.Sprintf("import-%d", w.commands)
	w.pendingImports[im.ID] = func(code string) {
		delete(w.pendingImports, im.ID)
		if !w.faultOneIn(20) {
			w.runAfter(w.randomTime(50, 2*state.Millisecond), func() { then(code, true) })
			return
		}
		w.runAfter(w.randomTime(100*state.Millisecond, 400*state.Millisecond), func() { then("", false) })
	}
	w.sendMessage("import", func() {
		if l := w.presumedLeader(group); l != nil {
			l.machines.Proposer.QueueMove(core.Item{Import: &im})
			l.driveMachines()
		}
	})
	w.runAfter(w.randomTime(300*state.Millisecond, 900*state.Millisecond), func() {
		if w.pendingImports[im.ID] != nil {
			delete(w.pendingImports, im.ID)
			then("", false)
		}
	})
}

// handleControlReplies completes import requests. It reports whether any reply was to a
// control, which may have changed the moves.
func (w *world) handleControlReplies(replies []core.Reply) (found bool) {
	for i := range replies {
		r := &replies[i]
		if !r.ControlReply(r.ID) {
			continue
		}
		found = true
		if then := w.pendingImports[r.ID]; then != nil {
			then(r.Code)
		}
	}
	return found
}
