package objectstore

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// WithTimeout returns a store whose calls end after a timeout or with their context, even if those of s do not.
// The timeout applies to each step of a call: it starts again whenever s calls [ReportProgress].
//
// A system call on a dead network mount can't be interrupted, so nobody waits for its goroutine. At most
// maxCalls exist, and further calls wait for one of them.
func WithTimeout(s Store, timeout time.Duration) Store {
	return &timedStore{inner: s, timeout: timeout, calls: make(chan struct{}, maxCalls)}
}

// ReportProgress says that a store has finished one step of a call, such as one request or one file. Otherwise a
// slow store could never finish a long listing or a batch of deletions.
func ReportProgress(ctx context.Context) {
	if restartTimeout, ok := ctx.Value(progressKey{}).(func()); ok {
		restartTimeout()
	}
}

type progressKey struct{}

const maxCalls = 64

type timedStore struct {
	inner   Store
	timeout time.Duration
	calls   chan struct{} // has an item for each running call
}

func (s *timedStore) Put(ctx context.Context, name string, data []byte) error {
	_, err := callInTime(ctx, s, func(ctx context.Context) (any, error) { return nil, s.inner.Put(ctx, name, data) })
	return err
}

func (s *timedStore) Get(ctx context.Context, name string) ([]byte, error) {
	return callInTime(ctx, s, func(ctx context.Context) ([]byte, error) { return s.inner.Get(ctx, name) })
}

func (s *timedStore) List(ctx context.Context, prefix, after string, limit int) ([]Object, error) {
	return callInTime(ctx, s, func(ctx context.Context) ([]Object, error) { return s.inner.List(ctx, prefix, after, limit) })
}

func (s *timedStore) Delete(ctx context.Context, names ...string) error {
	names = slices.Clone(names) // the call may outlast this one
	_, err := callInTime(ctx, s, func(ctx context.Context) (any, error) { return nil, s.inner.Delete(ctx, names...) })
	return err
}

func callInTime[T any](ctx context.Context, s *timedStore, call func(context.Context) (T, error)) (none T, _ error) {
	late := fmt.Errorf("the object store did not respond within %s: %w", s.timeout, context.DeadlineExceeded)
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(s.timeout, func() { cancel(late) })
	defer timer.Stop()
	ctx = context.WithValue(ctx, progressKey{}, func() { timer.Reset(s.timeout) })
	select {
	case s.calls <- struct{}{}:
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
	var result T
	done := make(chan error, 1)
	go func() {
		var err error
		result, err = call(ctx)
		<-s.calls
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil && ctx.Err() != nil {
			return none, context.Cause(ctx) // s may report a timeout as a cancellation
		}
		return result, err
	case <-ctx.Done():
		return none, context.Cause(ctx)
	}
}
