package wait

import (
	"context"
	"sync"
	"time"
)

// Notifier wakes goroutines when anything on the node may have changed: a leader, the members,
// a shard's placement. To miss no change, call NextChange before reading the state.
type Notifier struct {
	mu   sync.Mutex // guards next
	next chan struct{}
}

// NewNotifier returns a notifier that nobody waits for.
func NewNotifier() *Notifier {
	return &Notifier{next: make(chan struct{})}
}

// recheckEvery bounds the wait for a change that nobody announces.
const recheckEvery = 20 * time.Millisecond

// NotifyAll wakes all who wait. It never waits for them.
func (nt *Notifier) NotifyAll() {
	nt.mu.Lock()
	defer nt.mu.Unlock()
	close(nt.next)
	nt.next = make(chan struct{})
}

// NextChange returns a channel that the next NotifyAll closes.
func (nt *Notifier) NextChange() <-chan struct{} {
	nt.mu.Lock()
	defer nt.mu.Unlock()
	return nt.next
}

// WaitBriefly waits for the next change, at most recheckEvery. It returns false if ctx ended.
func (nt *Notifier) WaitBriefly(ctx context.Context) bool {
	return SleepOrWake(ctx, recheckEvery, nt.NextChange()) && ctx.Err() == nil
}

// Sleep waits for d. It returns false if ctx ended first.
func Sleep(ctx context.Context, d time.Duration) bool { return SleepOrWake(ctx, d, nil) }

// SleepOrWake waits for d or until wake is closed. It returns false if ctx ended first.
func SleepOrWake(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	select {
	case <-ctx.Done():
		return false
	case <-wake:
	case <-time.After(d):
	}
	return true
}
