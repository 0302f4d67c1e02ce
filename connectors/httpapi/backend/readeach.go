package backend

import (
	"context"
	"runtime"

	"golang.org/x/sync/errgroup"
)

// questionsAtOnce are asked together, so that they share the check of leadership.
const questionsAtOnce = 32

// ReadEach calls read for all items, several at a time, and returns the results in the items' order.
// The first error cancels the other calls, and the results are then incomplete.
func ReadEach[T, R any](ctx context.Context, items []T, read func(context.Context, T) (R, error)) ([]R, error) {
	results := make([]R, len(items))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(questionsAtOnce)
	for i, item := range items {
		group.Go(func() (err error) {
			growStack()
			results[i], err = read(ctx, item)
			return err
		})
	}
	return results, group.Wait()
}

// growStack gives a new goroutine the 16 KiB of stack that a query needs, while there are few frames to move. Otherwise the
// stack doubles several times, also while the query holds the apply mutex, and that takes longer than most queries do.
//
//go:noinline
func growStack() {
	var frame [12 << 10]byte
	runtime.KeepAlive(&frame)
}

// ReadFound is [ReadEach] without the results that are nil. Its list is never nil, so JSON shows it as [].
func ReadFound[T, R any](ctx context.Context, items []T, read func(context.Context, T) (*R, error)) ([]R, error) {
	results, err := ReadEach(ctx, items, read)
	found := make([]R, 0, len(results))
	for _, result := range results {
		if result != nil {
			found = append(found, *result)
		}
	}
	return found, err
}
