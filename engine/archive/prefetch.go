package archive

import (
	"context"
	"iter"
	"sync"
)

// fetchAhead returns the result of fetch for each key, in order, and works on up to parallel keys at once.
// An error among the keys is passed on in its place. All goroutines have ended when the loop does.
func fetchAhead[K, V any](ctx context.Context, parallel int, keys iter.Seq2[K, error], fetch func(context.Context, K) (V, error)) iter.Seq2[V, error] {
	type result struct {
		value V
		err   error
	}
	return func(yield func(V, error) bool) {
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		var queue []chan result
		for key, err := range keys {
			done := make(chan result, 1)
			queue = append(queue, done)
			fetchKey := func() {
				value, err := fetch(ctx, key)
				done <- result{value, err}
			}
			switch {
			case err != nil:
				done <- result{err: err}
			case parallel == 1:
				fetchKey()
			default:
				running.Go(fetchKey)
			}
			if len(queue) < parallel {
				continue
			}
			oldest := <-queue[0]
			queue = queue[1:]
			if !yield(oldest.value, oldest.err) {
				return
			}
		}
		for _, done := range queue {
			oldest := <-done
			if !yield(oldest.value, oldest.err) {
				return
			}
		}
	}
}

func withoutErrors[K any](keys []K) iter.Seq2[K, error] {
	return func(yield func(K, error) bool) {
		for _, key := range keys {
			if !yield(key, nil) {
				return
			}
		}
	}
}
