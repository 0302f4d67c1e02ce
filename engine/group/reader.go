package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// reader answers queries from the replica, and never writes to the log. A stale read works on
// any replica. A linearizable read works on the leader only, and sees everything that was
// acknowledged before it began (Raft's read index).
type reader struct {
	failure   *failure
	replica   *replica
	consensus *consensus
	lead      *leadLoop

	checks leaderChecks
}

// AwaitConsistency waits until the local state may be read with a consistency.
func (r *reader) AwaitConsistency(ctx context.Context, c connectors.Consistency) error {
	switch c {
	case connectors.Stale:
		return nil
	case connectors.Linearizable, "":
	default:
		return fmt.Errorf("consistency is %q; want %s or %s", c, connectors.Linearizable, connectors.Stale)
	}
	l := r.lead.current.Load() // an entry of its term is applied
	if r.failure.isStopped() || l == nil || l.term != r.consensus.raft.CurrentTerm() {
		return connectors.ErrUnavailable
	}
	index := r.consensus.CommitIndex()
	if planted.Is("group: deposed leader reads without asking") {
		return r.replica.applied.waitFor(ctx, index)
	}
	switch term, err := r.checks.awaitCheck(ctx, l.term); {
	case err != nil:
		return err
	case term != l.term: // elected again: another replica may have led in between
		return connectors.ErrUnavailable
	}
	return r.replica.applied.waitFor(ctx, index)
}

// queryCore runs query between two entries, and returns the index of the state it saw.
func (r *reader) queryCore(ctx context.Context, consistency connectors.Consistency, query func(c *core.Core) error) (uint64, error) {
	if err := r.AwaitConsistency(ctx, consistency); err != nil {
		return 0, err
	}
	if hasTurn := r.replica.awaitQueryTurn(); hasTurn {
		defer r.replica.endQueryTurn()
		r.replica.letEntryPass()
	}
	var queryErr error
	index, err := r.replica.readState(func(c *core.Core, _ Store) { queryErr = query(c) })
	r.replica.yieldToEntry()
	return index, cmp.Or(err, queryErr)
}

// QueryKey answers a point query, and returns the index at which the answer holds.
func (r *reader) QueryKey(ctx context.Context, stage, query, key string, question state.Visitable, consistency connectors.Consistency) (answer state.Visitable, index uint64, err error) {
	index, err = r.queryCore(ctx, consistency, func(c *core.Core) (err error) {
		ask := c.Query
		if consistency == connectors.Stale {
			ask = c.QueryStale
		}
		if answer, err = ask(stage, query, key, question); err == nil && answer == nil {
			return connectors.ErrNotFound
		}
		return err
	})
	if consistency == connectors.Stale && planted.Is("group: stale read names a newer index") {
		index++
	}
	return answer, index, err
}

// FindDecision returns the stage and key that made a decision. It is linearizable.
func (r *reader) FindDecision(ctx context.Context, id string) (stage, key string, err error) {
	_, err = r.queryCore(ctx, connectors.Linearizable, func(c *core.Core) (err error) {
		var found bool
		if stage, key, found, err = c.FindDecision(id); err == nil && !found {
			return connectors.ErrNotFound
		}
		return err
	})
	return stage, key, err
}

// OpenPartition is an input partition, with what a successor would take over from it.
type OpenPartition struct {
	Partition core.Partition
	Next      int64
	Resume    core.Resume
}

// ReadPartitions returns the partitions whose positions the group keeps, and the shards that it knows
// to have moved. It is linearizable.
func (r *reader) ReadPartitions(ctx context.Context) (partitions []OpenPartition, moved []core.Placement, err error) {
	_, err = r.queryCore(ctx, connectors.Linearizable, func(c *core.Core) error {
		for _, p := range c.Partitions() {
			partitions = append(partitions, OpenPartition{p.Partition, p.Next, p.Resume()})
		}
		moved = slices.DeleteFunc(c.Placements(), func(p core.Placement) bool { return p.Version == 0 })
		return nil
	})
	return partitions, moved, err
}

// ReadBinlogPage is a linearizable [core.BinlogPageOf].
func (r *reader) ReadBinlogPage(ctx context.Context, p core.Partition, from string) (page *core.BinlogPage, err error) {
	_, err = r.queryCore(ctx, connectors.Linearizable, func(c *core.Core) error {
		var isServed bool
		page, isServed = core.BinlogPageOf(c, p, from)
		if !isServed {
			return errors.New("the partition was closed or moved meanwhile; run the command again")
		}
		return nil
	})
	return page, err
}

// OpenView returns the whole state at one index, for scans.
func (r *reader) OpenView(ctx context.Context, c connectors.Consistency) (state.Reader, error) {
	if err := r.AwaitConsistency(ctx, c); err != nil {
		return nil, err
	}
	store := r.replica.currentStore()
	if store == nil || r.failure.isStopped() {
		return nil, connectors.ErrUnavailable
	}
	return store.View(ctx)
}

// ReadShardRows returns a shard's rows in their stored form, all at one index. It is linearizable.
func (r *reader) ReadShardRows(ctx context.Context, s state.Shard) (rows []state.StoredRow, err error) {
	view, err := r.OpenView(ctx, connectors.Linearizable)
	if err != nil {
		return nil, err
	}
	err = view.Stored(s, func(row state.StoredRow) bool {
		rows = append(rows, row)
		return ctx.Err() == nil
	})
	return rows, cmp.Or(err, view.Close(), ctx.Err())
}
