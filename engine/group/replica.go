package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// replica is the replicated state on this node: the core and its store. It knows nothing of
// Raft or of who leads.
//
// While the group runs, only Raft's apply goroutine changes or replaces the state. Others
// read it between two entries. While a snapshot is being installed, and after the stop,
// there is no state and reads are unavailable.
type replica struct {
	cfg     *Config
	failure *failure
	storage *storage

	// mu is the apply mutex. It guards the next two fields, and is held for one entry or one
	// query at a time.
	mu    sync.Mutex
	core  *core.Core
	store Store

	entryDue  sync.Mutex    // held while an entry waits for the apply mutex or has it; see [replica.letEntryPass]
	queryTurn chan struct{} // has a token while it is some query's turn; see [replica.awaitQueryTurn]

	stopWriter func() // ends the store's goroutines; nil unless they run

	applied      *appliedIndex
	openedAt     atomic.Uint64 // index of the state when it was opened or installed
	level        atomic.Uint64
	foundedAt    atomic.Uint64
	halted       atomic.Bool
	haltChanged  chan struct{}
	shardChanges atomic.Uint64
	digests      digestHistory
	slowEntries  slowEntryLog
}

var (
	errHalted    = errors.New("group is halted")
	errReplaying = errors.New("log is being replayed")
)

func newReplica(cfg *Config, f *failure, d *storage) *replica {
	return &replica{cfg: cfg, failure: f, storage: d, applied: newAppliedIndex(f), haltChanged: make(chan struct{}, 1),
		queryTurn: make(chan struct{}, 1)}
}

// openState opens the state. If the newest snapshot is ahead of it, the replica stopped while
// installing that snapshot, and the installation is finished now.
func (r *replica) openState() error {
	store, c, err := r.openStore()
	if err == nil && store.Applied() < r.storage.snapshotIndex() {
		if err = store.Close(); err == nil {
			store, c, err = r.restoreStore()
		}
	}
	if err != nil {
		return err
	}
	r.store, r.core = store, c
	r.foundedAt.Store(c.FoundedAt())
	r.level.Store(c.Level())
	r.cfg.Placed(c.Placements())
	r.openedAt.Store(store.Applied())
	return nil
}

// installSnapshot replaces the state by the newest snapshot, which was verified on receipt.
func (r *replica) installSnapshot() error {
	if err := r.closeState(); err != nil {
		return err
	}
	store, c, err := r.restoreStore()
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.store, r.core = store, c
	r.startWriter()
	r.foundedAt.Store(c.FoundedAt())
	r.setLevel(c.Level())
	r.cfg.Placed(c.Placements())
	r.openedAt.Store(store.Applied())
	r.halted.Store(c.Halted() != nil)
	notify(r.haltChanged)
	return nil
}

func (r *replica) restoreStore() (Store, *core.Core, error) {
	if err := r.storage.restoreState(); err != nil {
		return nil, nil, err
	}
	return r.openStore()
}

func (r *replica) openStore() (store Store, c *core.Core, err error) {
	defer func() {
		if p := recover(); p != nil { // the core reads rows
			err = panicToError(0, p)
		}
		if err != nil && store != nil {
			err = errors.Join(err, store.Close())
		}
	}()
	if store, err = r.cfg.OpenStore(r.storage.pathOf(stateDir), false); err != nil {
		return nil, nil, fmt.Errorf("state: %w", err)
	}
	// The core comes first: tables of an unknown feature level are no fault of the topology.
	if c, err = core.New(r.cfg.Core, store); err != nil {
		return store, nil, err
	}
	return store, c, checkTopology(r.cfg, store, c.Level())
}

// startWriter runs the store's write-behind and watches it for faults.
func (r *replica) startWriter() {
	store := r.store
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		select {
		case <-ctx.Done():
		case <-store.Failed():
			r.failure.stopReplica("state", fmt.Errorf("state: %w", store.Err()))
		}
	})
	running.Go(func() {
		defer cancel()
		if err := store.Run(ctx); err != nil {
			r.failure.stopReplica("state", fmt.Errorf("state: %w", err))
		}
	})
	r.stopWriter = func() {
		cancel()
		running.Wait()
	}
}

// closeState flushes and closes the store.
func (r *replica) closeState() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.store == nil {
		return nil
	}
	if r.stopWriter != nil {
		r.stopWriter()
	}
	err := r.store.Close()
	r.store, r.core, r.stopWriter = nil, nil, nil
	return err
}

// applyEntry applies an entry and calls publish with the result, under the apply mutex.
func (r *replica) applyEntry(index uint64, entry *core.Entry, publish func(leader.Applied)) {
	start := time.Now()
	r.entryDue.Lock()
	defer r.entryDue.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	defer func() {
		if p := recover(); p != nil {
			r.failure.stopReplica("apply", panicToError(index, p))
		}
	}()
	indexBefore, timeBefore := r.store.Applied(), r.core.LogTime()
	out := r.core.ApplyAndAnnounce(index, entry, r.cfg.Records)
	if digestDue(r.cfg.Core.Clock, timeBefore, r.core.LogTime(), indexBefore, r.store.Applied()) {
		r.store.Digests(r.digests.addDigest)
	}
	took := time.Since(start)
	a := leader.Applied{Output: out, NextTimer: r.core.NextTimer(), Took: state.Time(took.Microseconds())}
	a.OutboxRecords, a.OutboxBytes = r.core.OutboxDepth()
	r.cfg.Metrics.ObserveApply(took)
	publish(a)
	r.slowEntries.noteEntry(r.cfg.Log, start, took, entry, out)
}

// announceChanges records what an entry changed about members, level, halt and shards, and
// tells the node. The caller holds the apply mutex.
func (r *replica) announceChanges(out *core.Output) {
	if out.Members {
		r.cfg.Changed()
	}
	r.setLevel(out.Level)
	if halted := out.Halt != nil; halted != r.halted.Load() {
		r.halted.Store(halted)
		if halted {
			r.cfg.Log.Error("group is halted", "entry", out.Halt.Index, "message", out.Halt.Message, "code", out.Halt.Code)
		}
		notify(r.haltChanged)
		r.cfg.Changed()
	}
	if len(out.Moved) == 0 {
		return
	}
	var placed []core.Placement
	for _, ch := range out.Moved {
		if ch.Change == core.ShardPlaced {
			placed = append(placed, core.Placement{Shard: ch.Shard, Group: ch.Group, Version: ch.Version})
		}
	}
	r.shardChanges.Add(1)
	r.cfg.Placed(placed)
	r.cfg.Changed()
}

func (r *replica) setLevel(level uint64) {
	if before := r.level.Swap(level); before != level {
		r.cfg.Log.Info("feature level is active", "feature_level", level, "before", before)
		r.cfg.Changed()
	}
}

// checkpoint is a copy of the state that the store is writing.
type checkpoint struct {
	index   uint64
	logTime state.Time
	wait    func(ctx context.Context) (index uint64, err error)
}

// beginCheckpoint starts copying the state to dir. The caller must call awaitFiles.
func (r *replica) beginCheckpoint(dir string) (c checkpoint, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case r.failure.isStopped():
		return c, r.failure.Err()
	case r.core != nil && r.core.Halted() != nil:
		return c, errHalted
	case r.core == nil, r.applied.Load() < r.openedAt.Load():
		return c, errReplaying // Raft would label a snapshot with an index below its content
	}
	c.index, c.logTime = r.store.Applied(), r.core.LogTime()
	c.wait, err = r.store.BeginCheckpoint(dir)
	return c, err
}

// awaitFiles waits until the copy is on disk, or the store has stopped.
func (c checkpoint) awaitFiles() error {
	index, err := c.wait(context.Background())
	if err == nil && index != c.index {
		return fmt.Errorf("checkpoint is at %d, not at %d", index, c.index)
	}
	return err
}
