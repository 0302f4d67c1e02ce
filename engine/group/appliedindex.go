package group

import (
	"context"
	"sync"
	"sync/atomic"

	"anabranch.dev/connectors"
)

// appliedIndex is the index up to which the replica has applied the log. It only grows, and
// reads can wait for it.
type appliedIndex struct {
	failure *failure
	mu      sync.Mutex // held to change index, and to wait
	changed sync.Cond
	index   atomic.Uint64
	closed  bool // no entry will be applied any more. Guarded by mu
}

func newAppliedIndex(f *failure) *appliedIndex {
	a := &appliedIndex{failure: f}
	a.changed.L = &a.mu
	return a
}

// Load returns the index.
func (a *appliedIndex) Load() uint64 { return a.index.Load() }

func (a *appliedIndex) advanceTo(index uint64) {
	a.mu.Lock()
	a.index.Store(max(a.Load(), index))
	a.mu.Unlock()
	a.changed.Broadcast()
}

// waitFor waits until an index is applied, ctx ends or the replica stops.
func (a *appliedIndex) waitFor(ctx context.Context, index uint64) error {
	if a.Load() >= index {
		return nil
	}
	defer context.AfterFunc(ctx, a.wakeWaiters)()
	a.mu.Lock()
	defer a.mu.Unlock()
	for a.Load() < index {
		if a.closed || a.failure.isStopped() {
			return connectors.ErrUnavailable
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		a.changed.Wait()
	}
	return nil
}

// endWaits fails all waits for later entries, present and future. A replica that has left its group
// stops without a fault, and a read that went on waiting there would never turn to another node.
func (a *appliedIndex) endWaits() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.closed = true
	a.changed.Broadcast()
}

// wakeWaiters takes the mutex so that no waiter is between its checks and its wait.
func (a *appliedIndex) wakeWaiters() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.changed.Broadcast()
}
