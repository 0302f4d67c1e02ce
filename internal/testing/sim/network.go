package sim

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// sendMessage is the simulated network. A message usually arrives once and soon, but may
// be lost, doubled or delayed past others. It never reaches another incarnation.
func (w *world) sendMessage(what string, arrive func()) {
	life := w.incarnation
	fn := func() {
		if w.incarnation == life {
			arrive()
		}
	}
	if !w.isDisabled(Networks) && w.faultOneIn(15) {
		w.countPath(what + " lost")
		return
	}
	delay := w.randomTime(50, 2*state.Millisecond)
	if !w.isRough() {
		delay = state.Millisecond // a healthy connection keeps the order
	}
	if !w.isDisabled(Networks) && w.faultOneIn(15) {
		w.countPath(what + " delayed")
		delay += w.randomTime(0, 800*state.Millisecond)
	}
	w.runAfter(delay, fn)
	if !w.isDisabled(Networks) && w.faultOneIn(15) {
		w.countPath(what + " doubled")
		w.runAfter(w.randomTime(50, 20*state.Millisecond), fn)
	}
}

// presumedLeader returns the leader that a sender would address: sometimes a deposed one, or nil.
func (w *world) presumedLeader(group int) *leadership {
	g := w.groups[group]
	if w.rng.IntN(8) == 0 {
		for _, r := range g.replicas {
			if r.lead != g.leader && r.lead.isActive() {
				w.countPath("message to a deposed leader")
				return r.lead
			}
		}
	}
	if l := g.leader; l.isActive() {
		return l
	}
	return nil
}

// sendLane encodes lane messages and sends them from a node to the leader of another group.
func (w *world) sendLane(node int, lane *core.Lane) {
	bytes, err := w.codec.Append(nil, w.levelInForce(), lane)
	if err != nil {
		w.failf("encode lane: %w", err)
		return
	}
	w.sendMessage("lane message", func() {
		to := w.groupOf(state.Shard(lane.To))
		if int(lane.To) < w.cfg.Shards && w.previousGroup[lane.To] >= 0 && w.faultOneIn(10) {
			w.countPath("lane message to the old owner")
			to = w.previousGroup[lane.To]
		}
		l := w.presumedLeader(to)
		if l == nil || w.cuts.drops(node, l.r.id) {
			return
		}
		got := new(core.Lane)
		if err := w.codec.Decode(bytes, got); err != nil {
			w.failf("decode lane: %w", err)
			return
		}
		if !l.machines.Proposer.QueueLane(got) {
			w.countPath("lane message kept out of the log")
		}
		l.driveMachines()
	})
}

func (l *leadership) countResends(lane *core.Lane) {
	pair := [2]uint64{lane.From, lane.To}
	if lane.First <= l.sent[pair] {
		l.w.countPath("lane message sent again")
	}
	l.sent[pair] = max(l.sent[pair], lane.First+uint64(len(lane.Messages))-1)
}

// countLaneOutcomes counts rejected lane messages when the first replica applies an entry.
func (g *group) countLaneOutcomes(e *core.Entry, out *core.Output) {
	acks := out.LaneAcks
	for i := range e.Items {
		lane := e.Items[i].Lane
		switch {
		case lane == nil || out.Halt != nil:
			continue
		case len(acks) == 0 || acks[0].From != lane.From || acks[0].To != lane.To:
			g.w.countPath("lane message for a shard that is not here")
			continue
		}
		pair, through := [2]uint64{lane.From, lane.To}, acks[0].Through
		acks = acks[1:]
		if lane.First <= g.through[pair] {
			g.w.countPath("lane number applied before")
		}
		if lane.First+uint64(len(lane.Messages))-1 > through {
			g.w.countPath("lane number too high")
		}
		g.through[pair] = through
	}
}

// sendLaneAck tells the sender of lane messages how far they are applied.
func (w *world) sendLaneAck(node int, a core.LaneAck) {
	w.sendMessage("lane acknowledgement", func() {
		if l := w.presumedLeader(w.groupOf(state.Shard(a.From))); l != nil && !w.cuts.drops(node, l.r.id) {
			l.machines.HandleLaneAck(a, l.now())
			l.driveMachines()
		}
	})
}
