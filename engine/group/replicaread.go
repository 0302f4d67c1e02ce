package group

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// readState runs fn between two entries and returns the index of the state it saw. A fault of
// the store stops the replica. Like everything in this file it reads the local state, which
// may be stale; [reader] adds consistency.
func (r *replica) readState(fn func(c *core.Core, store Store)) (index uint64, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.core == nil || r.failure.isStopped() {
		return 0, connectors.ErrUnavailable
	}
	defer func() {
		if p := recover(); p != nil {
			index, err = 0, connectors.ErrUnavailable
			r.failure.stopReplica("query", panicToError(r.store.Applied(), p))
		}
	}()
	// The store is ahead just after applying an entry, and while the log is being replayed.
	index = max(r.applied.Load(), r.store.Applied())
	fn(r.core, r.store)
	return index, nil
}

// queryPatience is how long a query lets entries pass.
const queryPatience = 20 * time.Millisecond

// awaitQueryTurn lets only one query at a time wait for the apply mutex. Otherwise an entry could find dozens ahead of it,
// each of which has to be woken first.
//
// In a backlog, only one query would then be answered between two entries. So a query that has run out of patience goes on without its turn.
func (r *replica) awaitQueryTurn() (hasTurn bool) {
	select {
	case r.queryTurn <- struct{}{}:
		return true
	default:
	}
	patience := time.NewTimer(queryPatience)
	defer patience.Stop()
	select {
	case r.queryTurn <- struct{}{}:
		return true
	case <-patience.C:
		return false
	}
}

func (r *replica) endQueryTurn() { <-r.queryTurn }

// letEntryPass returns when no entry waits for the apply mutex. A mutex goes to whoever runs, before one who has to be woken. So
// the pages of a long list would follow each other, and keep an entry waiting for a millisecond.
func (r *replica) letEntryPass() {
	r.entryDue.Lock()
	defer r.entryDue.Unlock()
}

// yieldToEntry is called after a query has released the apply mutex. An entry that has waited for the mutex is then next
// on this processor, so it would wait on, until the query's response is encoded or another processor has woken up.
func (r *replica) yieldToEntry() {
	if r.entryDue.TryLock() {
		r.entryDue.Unlock()
		return
	}
	runtime.Gosched()
}

// peekCore runs fn between two entries, or returns the zero value if there is no state. It is
// for what the core keeps in memory: it does not catch faults of the store.
func peekCore[T any](r *replica, fn func(c *core.Core) T) (v T) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.core == nil {
		return v
	}
	return fn(r.core)
}

// betweenEntries runs fn while no entry is being applied.
func (r *replica) betweenEntries(fn func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fn()
}

// currentStore returns the store for long work outside the mutex, or nil. A snapshot may
// replace it meanwhile, and its methods then fail.
func (r *replica) currentStore() Store {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.store
}

// BrowseRows opens the rows for reading in bulk; see [Store.Browse].
func (r *replica) BrowseRows(ctx context.Context, fresh bool) (state.Browser, error) {
	store := r.currentStore()
	if store == nil || r.failure.isStopped() {
		return nil, fmt.Errorf("%w: group %d has no state on this node", connectors.ErrUnavailable, r.cfg.Core.Group)
	}
	rows, err := store.Browse(ctx, fresh)
	if err != nil {
		return nil, fmt.Errorf("%w: group %d: %w", connectors.ErrUnavailable, r.cfg.Core.Group, err)
	}
	return rows, nil
}

// LastApplied returns the last entry that this replica has applied.
func (r *replica) LastApplied() uint64 { return r.applied.Load() }

// ReadStateIndex returns the last entry that has changed the state, which a follower can wait for. A leader's
// [Group.LastApplied] may be its barrier: followers pass that only with the next entry, and a read-only leader proposes none.
func (r *replica) ReadStateIndex() (index uint64, err error) {
	_, err = r.readState(func(_ *core.Core, store Store) { index = store.Applied() })
	return index, err
}

// AwaitApplied waits until this replica's state has an entry.
func (r *replica) AwaitApplied(ctx context.Context, index uint64) error {
	if index <= r.openedAt.Load() {
		return nil
	}
	return r.applied.waitFor(ctx, index)
}

// knownLevel returns the highest feature level that the core knows. It takes no lock, and is
// for the apply goroutine only.
func (r *replica) knownLevel() uint64 { return r.core.Knows() }

// Level returns the feature level in force.
func (r *replica) Level() uint64 { return r.level.Load() }

// FoundedAt returns [core.Core.FoundedAt] of the state when it was opened or installed.
func (r *replica) FoundedAt() uint64 { return r.foundedAt.Load() }

// Halted reports whether a broken invariant has halted the group.
func (r *replica) Halted() bool { return r.halted.Load() }

// ShardChanges counts the entries by which shards came, left, were frozen or thawed.
func (r *replica) ShardChanges() uint64 { return r.shardChanges.Load() }

// Partitions lists the partitions whose positions the group keeps.
func (r *replica) Partitions() []core.PartitionState { return peekCore(r, (*core.Core).Partitions) }

// Moves lists the shard moves that the group takes part in.
func (r *replica) Moves() []core.Move { return peekCore(r, (*core.Core).Moves) }

// MoveOf returns a shard's move, if the group takes part in one.
func (r *replica) MoveOf(s state.Shard) (move core.Move, ok bool) {
	ok = peekCore(r, func(c *core.Core) (found bool) {
		move, found = c.MoveOf(s)
		return found
	})
	return move, ok
}

// Serves reports whether the group applies messages for a shard now.
func (r *replica) Serves(s state.Shard) bool {
	return peekCore(r, func(c *core.Core) bool { return c.ServesShard(s) })
}

// Frozen reports whether a shard is moving from this group to another.
func (r *replica) Frozen(s state.Shard) bool {
	return peekCore(r, func(c *core.Core) bool { return c.IsFrozen(s) })
}

// Departure returns what the new group of a frozen shard must know.
func (r *replica) Departure(s state.Shard) (d core.Departure, err error) {
	_, err = r.readState(func(c *core.Core, _ Store) { d = c.Departure(s) })
	return d, err
}

// Nodes returns the applied list of the cluster's nodes, or nil. It must not be modified.
func (r *replica) Nodes() (list *core.Members, err error) {
	_, err = r.readState(func(c *core.Core, _ Store) { list = c.Members() })
	return list, err
}

// Topics returns the applied list of topics.
func (r *replica) Topics() (list core.Topics, err error) {
	_, err = r.readState(func(c *core.Core, _ Store) { list = c.Topics() })
	return list, err
}

// LastPosition returns the position of the last outgoing record that this replica has applied.
func (r *replica) LastPosition() (position uint64, err error) {
	_, err = r.readState(func(c *core.Core, _ Store) { position = c.LastPosition() })
	return position, err
}

// Shards lists the group's shards with their digests, all at one index.
func (r *replica) Shards(ctx context.Context) (list []connectors.ShardStatus, err error) {
	var store Store
	var shards []state.Shard
	if _, err := r.readState(func(c *core.Core, s Store) { store, shards = s, c.Shards() }); err != nil {
		return nil, err
	}
	view, err := store.View(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = cmp.Or(err, view.Close()) }()
	list = make([]connectors.ShardStatus, 0, len(shards))
	for _, shard := range shards {
		digest, err := view.Digest(shard)
		if err = cmp.Or(ctx.Err(), err); err != nil {
			return list, err
		}
		list = append(list, connectors.ShardStatus{Shard: int(shard), Group: r.cfg.Core.Group, Index: view.Index(), Digest: digest.String()})
	}
	return list, nil
}
