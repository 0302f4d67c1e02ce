package sim

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/state/memstate"
)

// replica is a group's copy on a node: a production core over a store in memory. It
// applies the log at its own pace, crashes and restarts from snapshots.
type replica struct {
	g         *group
	id        int // of its node
	up        bool
	lost      bool // the cluster was recovered without it
	deleted   bool // its node holds the group no longer
	stored    int  // how much of the log it has, in a [cluster]
	restarts  int  // steps scheduled before a restart are dropped
	core      *core.Core
	store     *memstate.Store
	applied   int
	busy      bool       // an apply step is in the queue
	stalled   state.Time // applies nothing until then
	skew      state.Time // of its clock
	snapshots []snapshot
	lead      *leadership // its latest leadership since it started
}

type snapshot struct {
	index int
	store *memstate.Store
}

func (r *replica) startFrom(from snapshot) {
	w := r.g.w
	r.up, r.busy = true, false
	r.skew = w.randomTime(-2*state.Second, 2*state.Second)
	if w.cfg.Outage != nil {
		r.skew = 0
	}
	w.maxSkew = max(w.maxSkew, r.skew)
	if from.store == nil {
		from = r.g.base
	}
	r.applied, r.stored = from.index, max(r.stored, from.index)
	if again := w.rng.IntN(6); again > 0 && again <= from.index-r.g.base.index {
		w.countPath("log replayed over a newer store")
		r.applied -= again
	}
	if from.store == nil {
		r.store = memstate.New(w.tables, w.codec)
	} else {
		store, err := from.store.Reopen(w.tables)
		if err != nil {
			w.failf("g%d r%d: reopen snapshot at %d: %w", r.g.id, r.id, from.index, err)
			return
		}
		r.store = store
	}
	c, err := core.New(w.coreConfig(r.g.id, w.incarnation, w.pickBuildLevel()), r.store)
	if err != nil {
		w.failf("g%d r%d: %w", r.g.id, r.id, err)
		return
	}
	r.core = c
	r.scheduleApply()
}

// crash takes a replica down; what was in memory is gone.
func (r *replica) crash() {
	w := r.g.w
	w.countPath("crash")
	w.tracef("g%d r%d crashes at %d", r.g.id, r.id, r.applied)
	if r.lead != nil {
		r.lead.stop()
		if r.g.leader == r.lead {
			w.countPath("leader crashed")
			for _, mv := range r.core.Moves() {
				w.countPath("leader crashed in a move: " + mv.Phase)
			}
			w.runAfter(w.randomTime(200*state.Millisecond, state.Second), r.g.electLeader)
		}
	}
	if w.rng.IntN(2) == 0 && r.core.Halted() == nil && !w.isDisabled(Crashes) { // all of its state was on the disk
		w.countPath("crash keeps all state")
		r.snapshots = append(r.snapshots, snapshot{index: r.applied, store: r.store})
	}
	r.up, r.core, r.store, r.lead = false, nil, nil, nil
	r.restarts++
	if r.g.liveCore() == nil {
		w.countPath("no replica of a group left")
	}
	w.runAfter(w.randomTime(50*state.Millisecond, 3*state.Second), r.restart)
}

// restart brings a crashed replica up from any snapshot it has, or from none.
func (r *replica) restart() {
	if r.up || r.deleted || r.g.retired || r.g.w.isDown() {
		return
	}
	w := r.g.w
	if w.cluster.isNodeDown(r.id) {
		w.runAfter(100*state.Millisecond, r.restart)
		return
	}
	from := snapshot{}
	n, other := w.rng.IntN(len(r.snapshots)+2), r.newestPeerSnapshot()
	switch {
	case n < len(r.snapshots):
		from = r.snapshots[n]
		w.countPath("restart from snapshot")
	case n == len(r.snapshots) && other.store != nil:
		from = other
		r.snapshots = []snapshot{other}
		w.countPath("snapshot installed from another replica")
	default:
		w.countPath("restart from nothing")
	}
	w.tracef("g%d r%d restarts at %d", r.g.id, r.id, from.index)
	r.startFrom(from)
}

// installSnapshot replaces a lagging replica's state with another's newest snapshot, as
// Raft does after compacting the log.
func (r *replica) installSnapshot() {
	w := r.g.w
	for _, other := range r.g.replicas {
		if other.up && other.applied > r.applied && other.core.Halted() == nil {
			other.takeSnapshot()
			break
		}
	}
	from := r.newestPeerSnapshot()
	if !r.up || from.index <= r.applied || r.g.leader == r.lead && r.lead != nil {
		return
	}
	w.countPath("snapshot installed on a lagging replica")
	w.tracef("g%d r%d at %d takes a snapshot of %d", r.g.id, r.id, r.applied, from.index)
	if r.lead != nil {
		r.lead.stop()
	}
	r.lead = nil
	r.restarts++
	r.snapshots = append(r.snapshots, from)
	r.startFrom(from)
}

func (r *replica) newestPeerSnapshot() (newest snapshot) {
	for _, other := range r.g.replicas {
		if n := len(other.snapshots); other != r && n > 0 && other.snapshots[n-1].index > newest.index {
			newest = other.snapshots[n-1]
		}
	}
	return newest
}

// quarantine discards a replica's snapshots and crashes it.
func (r *replica) quarantine() {
	r.g.w.countPath("replica quarantined")
	r.snapshots = nil
	if r.up {
		r.crash()
	}
}

func (r *replica) scheduleApply() {
	if !r.up || r.lost || r.busy || r.applied >= r.logEnd() {
		return
	}
	w := r.g.w
	delay := w.randomTime(20, 2*state.Millisecond)
	if r.stalled > w.now {
		delay += r.stalled - w.now
	}
	r.busy = true
	life := r.restarts
	w.runAfter(delay, func() {
		if r.restarts != life || r.lost {
			return
		}
		r.busy = false
		for n := 1 + w.rng.IntN(8); n > 0 && r.up && r.applied < r.logEnd(); n-- {
			r.applyNext()
		}
		r.scheduleApply()
	})
}

// applyNext applies the next record.
func (r *replica) applyNext() {
	g, w := r.g, r.g.w
	rec := g.log[r.applied]
	r.applied++
	if rec.bytes == nil {
		g.checkResult(r.applied, applyResult{}, nil)
		if rec.by == r.lead && rec.by.alive {
			rec.by.startUnlessHalted()
		}
		return
	}
	e := r.entryOf(rec)
	if uint64(r.applied) <= r.store.Applied() {
		r.checkReplay(e)
		return
	}
	before, halted := r.core.LogTime(), r.core.Halted() != nil
	gaps := g.inspectEntry(r, e)
	out := r.core.Apply(uint64(r.applied), e)
	g.checkGaps(r.core, gaps)
	if out.Halt != nil && out.Halt.Index != g.haltIndex {
		w.failf("g%d r%d: halted at entry %d message %d: %s", g.id, r.id, out.Halt.Index, out.Halt.Message, out.Halt.Code)
		return
	}
	if err := out.Peak.CheckBudget(); err != nil {
		w.failf("g%d r%d: entry %d: %v", g.id, r.id, r.applied, err)
	}
	first := r.applied > len(g.results)
	if out.Time < before {
		w.failf("V7: g%d r%d: log time went back from %v to %v at %d", g.id, r.id, before, out.Time, r.applied)
	}
	if first && w.cfg.Clock == core.ClockWall && out.Time > w.now+w.maxSkew {
		w.failf("V7: g%d: log time at %d is %v, ahead of every clock there was", g.id, r.applied, out.Time)
	}
	g.checkResult(r.applied, applyResult{digest: r.digest(), output: outputHash(out), time: out.Time}, out)
	w.archive.recordOutput(r, e, out, first)
	if first {
		g.countLaneOutcomes(e, out)
	}
	if w.rng.IntN(30) == 0 && out.Halt == nil {
		r.takeSnapshot()
	}
	switch l := r.lead; {
	case l == nil || !l.alive:
	case halted && out.Halt == nil:
		w.countPath("halt skipped")
		l.startUnlessHalted()
	case out.Halt != nil && l.machines != nil:
		l.stop() // the next leader waits for the skip
		w.runAfter(w.randomTime(0, state.Second), g.electLeader)
	case l.machines != nil:
		l.handleApplied(rec.by == l, out)
	}
}

// checkReplay applies an entry that the store already has, which must have no effect (V12).
func (r *replica) checkReplay(e *core.Entry) {
	before := r.digest()
	out := r.core.Apply(uint64(r.applied), e)
	if r.digest() != before || len(out.Records)+len(out.Lanes)+len(out.Replies)+len(out.Seeks) > 0 {
		r.g.w.failf("V12: g%d r%d: entry %d was applied twice", r.g.id, r.id, r.applied)
	}
}

func (r *replica) digest() state.Digest { return r.g.w.digestOf(r.store) }

// digestOf sums the digests of all shards in a store.
func (w *world) digestOf(store *memstate.Store) (sum state.Digest) {
	for s := range w.cfg.Shards + w.cfg.Groups {
		sum = sum.Add(store.Digest(state.Shard(s)))
	}
	return sum
}

// takeSnapshot keeps a copy to restart from, and the three before it.
func (r *replica) takeSnapshot() {
	if len(r.snapshots) >= 4 {
		r.snapshots = slices.Delete(r.snapshots, 0, len(r.snapshots)-3)
	}
	r.snapshots = append(r.snapshots, snapshot{index: r.applied, store: r.store.Clone()})
	r.g.w.countPath("snapshot")
}
