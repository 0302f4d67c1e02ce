package sim

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Watcher is implemented by workloads that look at the cluster while it runs.
type Watcher interface {
	// Watch is called once, before Produce.
	Watch(cluster Live)
}

// Live shows a running cluster. Looking at it does not change the run.
type Live struct{ w *world }

// Records returns the output so far. Unlike the calls of [Workload.Delivered], it has each key's records in order.
func (c Live) Records() []*operators.Record { return c.w.kafka.records }

// IsUp reports whether Kafka is there, no shard is frozen for a move, and every group has a leader that reads its input and is not stalled.
func (c Live) IsUp() bool {
	for _, g := range c.w.groups {
		if !g.leader.isReady() || g.leader.r.stalled > c.w.now || slices.ContainsFunc(g.leader.r.core.Shards(), g.leader.r.core.IsFrozen) {
			return false
		}
	}
	return c.w.kafka.downUntil <= c.w.now
}

// ReadKey shows a key's rows as their leader has them. It reports false if no leader serves them now.
func (c Live) ReadKey(stage, key string, read func(operators.Reader)) bool {
	w := c.w
	shard := w.sharding.ShardOf(key, w.plan.IsTogether(stage))
	l := w.groups[w.groupOf(shard)].leader
	if !l.isActive() || !l.r.core.ServesShard(shard) {
		return false
	}
	if l.r.g.log[l.r.applied-1].by != l { // it has yet to reach its own term, so its rows may be old
		return false
	}
	l.r.core.ReadKey(w.plan.Stage(stage), key, read)
	return true
}

// Query asks the leader of a key's group with an empty question. The answer may be old, and is nil if no leader serves the key.
func (c Live) Query(stage, query, key string) state.Visitable {
	w := c.w
	shard := w.sharding.ShardOf(key, w.plan.IsTogether(stage))
	l := w.groups[w.groupOf(shard)].leader
	if !l.isActive() || !l.r.core.ServesShard(shard) {
		return nil
	}
	answer, err := l.r.core.Query(stage, query, key, w.plan.Query(stage, query).NewQuestion())
	if err != nil {
		w.failf("query %s/%s of %s: %w", stage, query, key, err)
	}
	return answer
}
