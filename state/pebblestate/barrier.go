package pebblestate

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// barrier is a task that the writer runs exactly between two entries. Views, checkpoints,
// digests, scrubs and sweeps use it to see the state at one index.
type barrier struct {
	run  func() error // nil if the cut is only to be written
	undo func()       // reverts run if the caller has stopped waiting

	cut         *cut // nil if the previous run has all entries
	digestsOnly bool // the cut is not written
	patient     bool // only background work waits, so the writer may rest
	frequent    bool // such barriers may be frequent: avoid making sstables for each

	ready     chan struct{}
	mu        sync.Mutex // guards what follows
	done      bool
	abandoned bool
	err       error
}

// isAwaited reports whether a query or the apply goroutine may be waiting for the barrier.
func (b *barrier) isAwaited() bool { return !b.digestsOnly && !b.patient }

func (b *barrier) runTask() {
	err := b.run()
	b.mu.Lock()
	b.done, b.err = true, err
	abandoned := b.abandoned
	b.mu.Unlock()
	if abandoned && err == nil && b.undo != nil {
		b.undo()
	}
	close(b.ready)
}

// runAtBarrier runs a task in the writer after all entries committed so far and
// before all later ones.
func (s *Store) runAtBarrier(ctx context.Context, run func() error, undo func()) error {
	b, err := s.enqueueTask(run, undo)
	if err != nil {
		return err
	}
	return s.awaitBarrier(ctx, b)
}

// enqueueTask queues a task of background work behind the last committed entry.
func (s *Store) enqueueTask(run func() error, undo func()) (*barrier, error) {
	b := &barrier{run: run, undo: undo, patient: true, ready: make(chan struct{})}
	return b, s.queue.addBarrier(b)
}

// Digests implements [state.Store]. The writer calls report, because it must encode the
// deferred rows first.
func (s *Store) Digests(report func(index uint64, digests []state.ShardDigest)) {
	b := &barrier{ready: make(chan struct{}), digestsOnly: true}
	b.run = func() error {
		report(b.cut.index, b.cut.digests.listNonEmpty())
		return nil
	}
	_ = s.queue.addBarrier(b) // only a closed or failed store refuses, and then never reports
}

// awaitBarrier waits until the task has run. If it gives up, the writer undoes the task.
func (s *Store) awaitBarrier(ctx context.Context, b *barrier) error {
	select {
	case <-b.ready:
		return b.err
	case <-s.stopped:
	case <-s.failed:
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.done {
		return b.err
	}
	b.abandoned = true
	return cmp.Or(ctx.Err(), s.Err(), state.ErrClosed)
}

// BeginCheckpoint starts a copy of the state as of the last committed entry. dir must not exist
// and must be on the same disk: the copy shares files with the store, and can be opened as a
// store. The call only fixes the index; wait, which must be called once, may run beside later
// entries. It is safe for any goroutine.
func (s *Store) BeginCheckpoint(dir string) (wait func(ctx context.Context) (index uint64, err error), err error) {
	var index uint64
	b, err := s.enqueueTask(func() error {
		if !planted.Is("disk: snapshot labelled ahead of its content") {
			if err := s.writer.flushAndWait(); err != nil {
				return err
			}
		}
		index = s.written.Load()
		return s.writeCheckpoint(dir)
	}, func() {
		if err := s.opts.FS.RemoveAll(dir); err != nil {
			s.opts.Log.Error("cannot delete an unused checkpoint", "dir", dir, "error", err)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("checkpoint state in %s: %w", dir, err)
	}
	return func(ctx context.Context) (uint64, error) {
		if err := s.awaitBarrier(ctx, b); err != nil {
			return 0, fmt.Errorf("checkpoint state in %s: %w", dir, err)
		}
		return index, nil
	}, nil
}

// writeCheckpoint links and copies the files of a flushed store. It checks the MANIFEST first: a
// damaged one would give a copy that looks valid but lacks rows.
func (s *Store) writeCheckpoint(dir string) error {
	if err := s.checkOpenManifest(); err != nil {
		return err
	}
	if err := s.db.Checkpoint(dir); err != nil {
		return err
	}
	return s.Err()
}
