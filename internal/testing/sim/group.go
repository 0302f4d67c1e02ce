package sim

import (
	"github.com/cespare/xxhash/v2"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// group is one Raft group, idealised: a log to which the leader of the newest
// term appends, and replicas that apply it at their own pace.
type group struct {
	w         *world
	id        int
	term      uint64
	leader    *leadership // of the newest term; it may be dead
	log       []record
	results   []applyResult        // by entry, from the first replica to apply it
	replicas  []*replica           // those that have files
	voters    []int                // nodes; only in a [cluster]
	learners  []int                // nodes whose replicas are in the group without a vote
	base      snapshot             // the state this incarnation started from
	haltIndex uint64               // index of the entry that halts the group, 0 if none has
	through   map[[2]uint64]uint64 // how far lanes from other groups are applied
	moved     bool                 // a shard has left or come, or was about to
	retired   bool                 // the cluster was regrouped or restored
	tail      []*proposal          // proposals in flight, in order
}

// record is one record of the log. Without bytes it starts a term or an incarnation.
type record struct {
	by             *leadership
	bytes          []byte
	entry          *core.Entry // as its leader has proposed it
	newIncarnation bool
}

// applyResult is what applying an entry must produce on every replica.
type applyResult struct {
	digest state.Digest
	output uint64
	time   state.Time
}

func newGroup(w *world, id int) *group {
	g := &group{w: w, id: id, through: map[[2]uint64]uint64{}}
	for i := range w.cfg.Replicas {
		r := &replica{g: g, id: i}
		g.replicas = append(g.replicas, r)
		r.startFrom(snapshot{})
	}
	if w.builds[0] > feature.First {
		g.appendRecord(record{bytes: w.foundingEntry()})
	}
	return g
}

func (w *world) coreConfig(group int, life, knows uint64) core.Config {
	return core.Config{Plan: w.plan, Codec: w.codec, Shards: w.cfg.Shards, Reserved: w.sharding.Reserved, Group: group, Groups: w.cfg.Groups,
		GroupOf: w.initialGroup, Incarnation: life, Knows: knows, Clock: w.cfg.Clock, Lateness: w.cfg.Lateness, Fields: w.deadLetterFields}
}

// electLeader makes a random live replica the leader of a new term. The old leader does
// not know yet.
func (g *group) electLeader() {
	if g.retired {
		return
	}
	living := g.listCandidates()
	if len(living) == 0 && g.w.cluster != nil { // its rounds try again
		g.stepDown()
		return
	}
	if len(living) == 0 {
		g.w.runAfter(100*state.Millisecond, g.electLeader)
		return
	}
	g.beginTerm(living[g.w.rng.IntN(len(living))])
}

// beginTerm makes a replica the leader of a new term.
func (g *group) beginTerm(r *replica) {
	if old := g.leader; old != nil {
		g.w.countPath("leader changed")
		if old.alive {
			g.w.countPath("deposed leader goes on")
			g.w.runAfter(g.w.randomTime(0, 2*state.Second), old.stop)
		}
	}
	if r.lead != nil {
		r.lead.stop()
	}
	g.keepTail()
	g.term++
	g.leader = newLeadership(r, g.term)
	r.lead = g.leader
	g.w.tracef("g%d r%d leads term %d", g.id, r.id, g.term)
	g.appendRecord(record{by: g.leader})
}

// appendRecord appends to the log and wakes the replicas.
func (g *group) appendRecord(rec record) {
	g.log = append(g.log, rec)
	g.replicateLog()
}

// checkResult records the first result of an index and compares later ones with it (V6).
func (g *group) checkResult(index int, f applyResult, out *core.Output) {
	if index > len(g.results) {
		g.results = append(g.results, f)
		if out != nil {
			g.recordPlacement(out.Moved)
			o := g.w.kafka.outputs[g.id]
			for _, rec := range out.Records {
				o.emitted = append(o.emitted, rec.ID)
			}
		}
		return
	}
	want := g.results[index-1]
	switch {
	case f.time != want.time:
		g.w.failf("V6: g%d: log time at index %d is %v on one replica, %v on another", g.id, index, f.time, want.time)
	case f.output != want.output:
		g.w.failf("V6: g%d: output of index %d differs between replicas", g.id, index)
	case f.digest != want.digest:
		g.w.failf("V6: g%d: digest at index %d is %v on one replica, %v on another", g.id, index, f.digest, want.digest)
	}
}

// outputHash hashes what an entry emitted.
func outputHash(out *core.Output) uint64 {
	var h xxhash.Digest
	h.Reset()
	var buf []byte
	for _, rec := range out.Records {
		buf = append(append(buf[:0], rec.ID...), byte(rec.Shard), byte(rec.Outbox), byte(rec.Position))
		h.Write(buf)
	}
	for _, l := range out.Lanes {
		buf = append(append(buf[:0], l.Message.Key...), byte(l.From), byte(l.To), byte(l.Number))
		h.Write(buf)
	}
	for i := range out.Replies {
		h.WriteString(out.Replies[i].ID)
		h.WriteString(out.Replies[i].Outcome)
		h.WriteString(out.Replies[i].Answer)
	}
	return h.Sum64()
}

// proposal is an entry on its way into the log.
type proposal struct {
	by        *leadership
	entry     *core.Entry
	bytes     []byte
	inherited bool // it is in the log, though its leader was not told
}

func (g *group) commitProposal(p *proposal) {
	g.w.report.Entries++
	g.w.tracef("g%d %d: %d items, %d bytes", g.id, len(g.log)+1, len(p.entry.Items), len(p.bytes))
	g.appendRecord(record{by: p.by, bytes: p.bytes, entry: p.entry})
}

// keepTail ends a term: a random prefix of the proposals in flight has reached the next
// leader and commits.
func (g *group) keepTail() {
	keep := g.tail[:g.w.rng.IntN(len(g.tail)+1)]
	if g.w.isDisabled(Tails) {
		keep = nil
	}
	for range g.tail[len(keep):] {
		g.w.countPath("tail of a log lost")
	}
	for _, p := range keep {
		g.w.countPath("tail of a log kept")
		p.inherited = true
		g.commitProposal(p)
	}
	g.tail = nil
}

// liveCore returns the core of a live replica, preferably the leader's, or nil.
func (g *group) liveCore() *core.Core {
	if l := g.leader; l != nil && l.r.up {
		return l.r.core
	}
	for _, r := range g.replicas {
		if r.up {
			return r.core
		}
	}
	return nil
}
