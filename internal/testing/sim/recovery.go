package sim

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// loseNodes loses most nodes for good, again and again until healing, if the run
// is about that.
func (w *world) loseNodes() {
	if !w.cfg.Lossy || w.off(Recoveries) {
		return
	}
	w.after(w.between(200*state.Millisecond, 1500*state.Millisecond), func() {
		if w.healed == 0 {
			w.recover(w.rng.IntN(w.cfg.Replicas))
			w.loseNodes()
		}
	})
}

// recover makes a cluster of what one node has, as `anabranch cluster recover`
// does. Its groups are of different moments, and what they have done since is
// forgotten, though it may stand on Kafka.
func (w *world) recover(node int) {
	w.count("majority lost")
	w.tracef("all nodes but %d are lost", node)
	for _, g := range w.groups {
		g.keepTail()
		g.recover(g.replicas[node])
	}
	for _, q := range w.clients.waiting {
		q.outcome, q.answer = "", "" // they ask the new cluster
	}
	w.life++
}

// recover begins the group's next life with what a replica has: any part of its
// log from the front, as far as it can be read.
func (g *group) recover(r *replica) {
	w := g.w
	if r.up {
		r.crash()
	}
	r.restart()
	begin := max(r.applied, int(r.store.Applied()))
	for end := begin + w.rng.IntN(len(g.log)-begin+1); r.applied < end && len(w.errs) == 0; {
		r.applyNext()
	}
	w.tracef("g%d goes on from %d of %d", g.id, r.applied, len(g.log))
	g.forget(g.log[r.applied:])
	next := &output{group: g.id, life: w.life + 1, epochs: make([]int, slots), before: w.kafka.outputs[g.id], resent: map[string]bool{}}
	r.core.Pending(func(rec *operators.Record) bool {
		next.emitted = append(next.emitted, rec.ID)
		next.resent[rec.ID] = true
		return true
	})
	w.kafka.outputs[g.id] = next
	r.core.BeginIncarnation(uint64(r.applied)+1, w.lanes())
	g.seed = snapshot{index: r.applied + 1, store: r.store.Clone()}
	g.log = append(g.log[:r.applied:r.applied], record{reborn: true})
	g.facts = append(g.facts[:r.applied:r.applied], fact{})
	g.through = map[[2]uint64]uint64{}
	g.replace()
}

// replace has new nodes take the places of those that are lost, which may not know
// it yet.
func (g *group) replace() {
	w := g.w
	if l := g.leader; l != nil && l.alive {
		w.count("leader among the lost goes on")
		w.after(w.between(0, 2*state.Second), l.stop)
	}
	g.leader = nil
	for i, r := range g.replicas {
		r.lost = true
		fresh := &replica{g: g, id: i}
		g.replicas[i] = fresh
		w.after(w.between(10*state.Millisecond, 500*state.Millisecond), fresh.restart)
	}
	w.after(w.between(50*state.Millisecond, 500*state.Millisecond), g.elect)
}

// lanes says what becomes of lanes in a new life: within one group nothing is of
// another moment.
func (w *world) lanes() core.Lanes { return core.Lanes(w.cfg.Groups == 1) }

// forget takes note of what a lost part of a log has done and nobody will ask for
// again: commands that were answered, and messages that their senders have
// forgotten.
func (g *group) forget(lost []record) {
	w := g.w
	for _, rec := range lost {
		if rec.bytes == nil {
			continue
		}
		w.count("entry lost for good")
		for _, it := range w.entry(rec).Items {
			switch {
			case it.Command != nil:
				w.given = append(w.given, w.clients.event(it.Command.Event.Source, it.Command.Event.ID))
			case it.Lane != nil:
				for i := range it.Lane.Messages {
					cause := &it.Lane.Messages[i].Cause
					w.given = append(w.given, w.clients.event(cause.Source, cause.ID))
				}
			}
		}
	}
}

// event is a command's as its client has it, or one that has only the name.
func (c *clients) event(source, id string) operators.Event {
	for _, q := range c.known {
		if e := q.in.Command; e.Source == source && e.ID == id {
			return *e
		}
	}
	return operators.Event{Source: source, ID: id}
}
