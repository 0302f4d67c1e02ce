package sim

import (
	"fmt"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// scheduleTopicChanges plays Kafka's administrator until healing. Topics never change
// under the replay clock.
func (w *world) scheduleTopicChanges() {
	if w.cfg.Clock == core.ClockReplay || w.cfg.Calm || w.cfg.Lossy || w.isDisabled(Topics) {
		return
	}
	w.runAfter(w.randomTime(50*state.Millisecond, 500*state.Millisecond), func() {
		if w.healed == 0 {
			w.changeTopic()
			w.scheduleTopicChanges()
		}
	})
}

// changeTopic truncates, expands or recreates a random input topic.
func (w *world) changeTopic() {
	t := w.kafka.topics[w.rng.IntN(len(w.kafka.topics))]
	switch n := w.rng.IntN(12); {
	case n < 10:
		w.applyRetention(t.partitions[w.rng.IntN(len(t.partitions))])
	case n < 11:
		if len(t.partitions) < t.declared+2 {
			w.kafka.expandTopic(t)
		}
	case !t.first && !t.recreated:
		w.kafka.recreateTopic(t)
		if w.kafka.gap == leader.GapStop {
			w.runAfter(w.randomTime(100*state.Millisecond, 4*state.Second), func() {
				w.countPath("topic made anew accepted by command")
				t.accepted = true
			})
		}
	}
}

// applyRetention deletes the head of an input partition, sometimes including unread records.
func (w *world) applyRetention(p *partition) {
	next, open := w.kafka.appliedOffset(p)
	switch {
	case !open, p.start > next:
	case !w.halting && !w.kafka.isReadFirst(p.partition.Topic) && next+1 < p.stable && w.rng.IntN(2) == 0:
		w.countPath("retention passes the position")
		w.kafka.deleteRecords(p, next+1+w.rng.Int64N(min(3, p.stable-next-1)))
	case p.start < next:
		w.countPath("retention below the position")
		w.kafka.deleteRecords(p, p.start+1+w.rng.Int64N(next-p.start))
	}
}

// resolveAlarms plays the cluster's administrator, who periodically accepts gaps,
// repairs progress and skips halts.
func (w *world) resolveAlarms() {
	for _, g := range w.groups {
		switch l := g.leader; {
		case l == nil || !l.alive:
		case l.machines != nil:
			l.acceptGaps()
			if l.needsRepair() {
				l.machines.RequestRepair()
				l.driveMachines()
			}
		case l.r.core.Halted() != nil && g.hasQuorum():
			g.skipHalt(l)
		}
	}
	w.runAfter(w.randomTime(state.Second, 3*state.Second), w.resolveAlarms)
}

// injectHalt makes a new leader write an entry of an unknown feature level.
func (g *group) injectHalt() {
	if g.haltIndex != 0 || !g.w.halting {
		return
	}
	g.electLeader()
	l := g.leader
	if l == nil || !l.alive {
		return
	}
	g.w.countPath("halt")
	g.appendRecord(record{by: l, bytes: g.w.encodeEntry(&core.Entry{Level: feature.Newest + 1})})
	g.haltIndex = uint64(len(g.log))
	g.w.tracef("g%d is to halt at %d", g.id, g.haltIndex)
}

// skipHalt skips the message that halts the group.
func (g *group) skipHalt(l *leadership) {
	h := l.r.core.Halted()
	k := &core.Control{Kind: core.ControlSkip, Index: h.Index, Message: h.Message}
	g.appendRecord(record{by: l, bytes: g.w.encodeEntry(&core.Entry{Level: l.r.core.Level(), Items: []core.Item{{Control: k}}})})
}

// acceptGaps accepts the loss in partitions that retention has stopped. Sometimes it
// repeats the command later, when it is obsolete.
func (l *leadership) acceptGaps() {
	for _, s := range l.machines.Intake.Sources() {
		if !strings.HasPrefix(s.State(l.now()), "stopped: "+leader.GapRetention) {
			continue
		}
		p := l.w.kafka.findPartition(s.Partition())
		l.w.commands++
		k := core.Control{ID: fmt.Sprintf("gap-%d", l.w.commands), Kind: core.ControlGap, Partition: &p.partition, From: s.NextOffset(),
			To: p.start, Reason: leader.GapRetention}
		l.proposeControl(k)
		if g := l.r.g; l.w.rng.IntN(2) == 0 {
			l.w.runAfter(l.w.randomTime(0, 2*state.Second), func() {
				if now := g.leader; now.isActive() {
					now.proposeControl(k)
				}
			})
		}
	}
}

func (l *leadership) proposeControl(k core.Control) {
	l.machines.Proposer.QueueControl(&k)
	l.driveMachines()
}
