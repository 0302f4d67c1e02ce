package sim

import (
	"errors"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Querier is implemented by workloads whose clients read their own writes.
type Querier interface {
	// QueryFor names a query and key whose answer is empty only until the command is applied.
	QueryFor(command *operators.Event) (stage, query, key string, ok bool)
}

// checkReads reads a command's effect as soon as it is acknowledged (V8). In the shard's
// current and previous group, it sends a linearizable read to every replica that
// believes it leads, and a stale read to a random one. It has its own random source, so
// it does not change the rest of the run.
func (w *world) checkReads(command *operators.Event) {
	shower, ok := w.workload.(Querier)
	if !ok {
		return
	}
	var q question
	if q.stage, q.query, q.key, ok = shower.QueryFor(command); !ok {
		return
	}
	shard := w.sharding.ShardOf(q.key, w.plan.IsTogether(q.stage))
	for _, g := range w.groups {
		if g.id != w.groupOf(shard) && g.id != w.previousGroup[shard] {
			continue
		}
		for _, r := range g.replicas {
			if l := r.lead; l.isActive() {
				l.readLinearizable(q)
			}
		}
		if r := g.replicas[w.readers.IntN(len(g.replicas))]; r.up {
			r.checkStaleRead(q)
		}
	}
}

type question struct{ stage, query, key string }

// checkStaleRead compares the answer with those of other replicas at the same index.
func (r *replica) checkStaleRead(q question) {
	for _, other := range r.g.replicas {
		if other == r || !other.up || other.applied != r.applied || r.isReplaying() || other.isReplaying() {
			continue
		}
		r.g.w.countPath("stale answer compared")
		if mine, theirs := r.queryStale(q), other.queryStale(q); mine != theirs {
			r.g.w.failf("V8: g%d: %s/%s of %s at index %d is %x on one replica, %x on another", r.g.id, q.stage, q.query, q.key, r.applied, mine, theirs)
		}
	}
}

// isReplaying reports whether the store is ahead of the log position.
func (r *replica) isReplaying() bool { return uint64(r.applied) < r.store.Applied() }

func (r *replica) queryStale(q question) string {
	w := r.g.w
	a, err := r.core.QueryStale(q.stage, q.query, q.key, w.plan.Query(q.stage, q.query).NewQuestion())
	if a == nil || err != nil {
		return ""
	}
	b, err := w.codec.Append(nil, core.Level, a)
	if err != nil {
		w.failf("encode answer: %w", err)
	}
	return string(b)
}

// readLinearizable mirrors engine/group: a replica answers only if it still leads after
// the query arrived, and once it has applied the log as of then.
func (l *leadership) readLinearizable(q question) {
	g, w := l.r.g, l.w
	through := l.r.applied
	if g.leader == l {
		through = len(g.log)
	}
	w.runAfter(50+state.Time(w.readers.Int64N(int64(2*state.Millisecond))), func() {
		if (g.leader != l || !g.hasQuorum()) && !planted.Is("group: deposed leader reads without asking") {
			w.countPath("read refused by a deposed leader")
			return
		}
		l.readAt(through, q)
	})
}

func (l *leadership) readAt(through int, q question) {
	w := l.w
	switch {
	case !l.alive || !l.r.up || l.r.lost:
		return
	case l.r.applied < through:
		w.runAfter(state.Millisecond, func() { l.readAt(through, q) })
		return
	}
	a, err := l.r.core.Query(q.stage, q.query, q.key, w.plan.Query(q.stage, q.query).NewQuestion())
	switch {
	case errors.Is(err, core.ErrElsewhere):
		w.countPath("read refused while its shard moves")
	case err != nil:
		w.failf("V8: g%d: %s/%s of %s: %w", l.r.g.id, q.stage, q.query, q.key, err)
	case a == nil:
		w.failf("V8: g%d r%d: %s/%s of %s was acknowledged, and is not there at index %d", l.r.g.id, l.r.id, q.stage, q.query, q.key, l.r.applied)
	default:
		w.countPath("read of what was acknowledged")
	}
}
