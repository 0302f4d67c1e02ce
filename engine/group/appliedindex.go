package group

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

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

	requested  atomic.Uint64 // entries up to it must not wait for a batch; see [batcher]. Written under mu
	newRequest chan struct{}
}

func newAppliedIndex(f *failure) *appliedIndex {
	a := &appliedIndex{failure: f, newRequest: make(chan struct{}, 1)}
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
	a.requestIndex(index)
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

// requestIndex has the entries up to an index applied as soon as they are committed.
func (a *appliedIndex) requestIndex(index uint64) {
	a.mu.Lock()
	a.requested.Store(max(a.requested.Load(), index))
	a.mu.Unlock()
	notify(a.newRequest)
}

// awaitRequest waits until an entry is requested, or for a limit. It is for the apply goroutine only.
func (a *appliedIndex) awaitRequest(index uint64, limit time.Duration) {
	if limit <= 0 {
		return
	}
	timeout := time.After(limit)
	for a.requested.Load() < index {
		select {
		case <-a.newRequest:
		case <-timeout:
			return
		}
	}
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
