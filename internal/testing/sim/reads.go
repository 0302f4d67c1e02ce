package sim

import (
	"errors"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Shower is what a workload implements too if its clients look at what their
// commands have done.
type Shower interface {
	// Shows names a query, and the key to ask it for, whose answer is empty only as
	// long as a command is not applied.
	Shows(command *operators.Event) (stage, query, key string, ok bool)
}

// look has a client look at what its command has done, as soon as it is
// acknowledged: it asks everyone who leads or believes to lead for an answer that
// misses nothing, in the group that has the shard and in the one that had it, and
// any replica for one that may be old. What it draws leaves all else as it would be
// without.
func (w *world) look(command *operators.Event) {
	shower, ok := w.workload.(Shower)
	if !ok {
		return
	}
	var q question
	if q.stage, q.query, q.key, ok = shower.Shows(command); !ok {
		return
	}
	shard := state.ShardOf(q.key, w.cfg.Shards)
	for _, g := range w.groups {
		if g.id != w.groupOf(shard) && g.id != w.before[shard] {
			continue
		}
		for _, r := range g.replicas {
			if l := r.lead; l != nil && l.alive && l.tenure != nil {
				l.read(q)
			}
		}
		if r := g.replicas[w.readers.IntN(len(g.replicas))]; r.up {
			r.stale(q)
		}
	}
}

type question struct{ stage, query, key string }

// stale compares an answer that names its index with what another replica says at
// the same one.
func (r *replica) stale(q question) {
	for _, other := range r.g.replicas {
		if other == r || !other.up || other.applied != r.applied || r.replaying() || other.replaying() {
			continue
		}
		r.g.w.count("stale answer compared")
		if mine, theirs := r.answer(q), other.answer(q); mine != theirs {
			r.g.w.failf("V8: g%d: %s/%s of %s at index %d is %x on one replica, %x on another", r.g.id, q.stage, q.query, q.key, r.applied, mine, theirs)
		}
	}
}

// replaying: the state is ahead of the log that is applied again.
func (r *replica) replaying() bool { return uint64(r.applied) < r.store.Applied() }

func (r *replica) answer(q question) string {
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

// read is the twin of what a group does for an answer that misses nothing: only
// who still leads after the question came gives one, once it has applied all that
// was in the log then.
func (l *leadership) read(q question) {
	g, w := l.r.g, l.w
	through := l.r.applied
	if g.leader == l {
		through = len(g.log)
	}
	w.after(50+state.Time(w.readers.Int64N(int64(2*state.Millisecond))), func() {
		if g.leader != l && !planted.Is("group: deposed leader reads without asking") {
			w.count("read refused by a deposed leader")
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
		w.after(state.Millisecond, func() { l.readAt(through, q) })
		return
	}
	a, err := l.r.core.Query(q.stage, q.query, q.key, w.plan.Query(q.stage, q.query).NewQuestion())
	switch {
	case errors.Is(err, core.ErrElsewhere):
		w.count("read refused while its shard moves")
	case err != nil:
		w.failf("V8: g%d: %s/%s of %s: %w", l.r.g.id, q.stage, q.query, q.key, err)
	case a == nil:
		w.failf("V8: g%d r%d: %s/%s of %s was acknowledged, and is not there at index %d", l.r.g.id, l.r.id, q.stage, q.query, q.key, l.r.applied)
	default:
		w.count("read of what was acknowledged")
	}
}
