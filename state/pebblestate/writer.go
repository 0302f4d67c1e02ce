package pebblestate

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"anabranch.dev/state/codec"

	"anabranch.dev/state"
)

const (
	maxFlushes     = 2                       // flushes under way at which the writer waits
	maxRestingTime = 2500 * time.Millisecond // after which the writer finishes its work at full speed
)

// writer is the goroutine of [Store.Run]: it takes cuts from the queue, writes them to Pebble
// and advances the written and durable indexes. It never touches cells or slots.
type writer struct {
	s           *Store
	digests     digests // as of the last run
	needsFormat bool    // the format is not written yet
	inserted    int64   // bytes put in the memtable since the last flush began
	flushes     []flush // under way, oldest first
	slicer      slicer
	changes     *changeSink // nil unless changes are reported
	stats       writerStats
}

// flush makes everything up to an index durable.
type flush struct {
	index uint64
	done  <-chan struct{}
}

// Run writes committed entries to Pebble until ctx is done, then writes and flushes the rest.
// It returns the disk fault that ended it, if any. It must be called once.
func (s *Store) Run(ctx context.Context) error {
	defer close(s.stopped)
	if s.running.Swap(true) {
		return nil // Close came first, and the log is gone
	}
	failOn := func(err error) {
		if err != nil {
			s.fail(err)
		}
	}
	var helpers sync.WaitGroup
	writing, stop := context.WithCancel(context.WithoutCancel(ctx))
	helpers.Go(func() { failOn(s.log.prepareSegments(writing.Done())) })
	helpers.Go(func() { failOn(s.compactEarly(writing)) })
	helpers.Go(func() { failOn(s.copyBatches(writing)) })
	failOn(s.writer.run(ctx))
	s.pacer.closing.Store(true)
	stop()
	helpers.Wait()
	s.queue.close(state.ErrClosed)
	if failure := s.Err(); failure != nil {
		return fmt.Errorf("state %s: %w", s.opts.Dir, failure)
	}
	return nil
}

func (w *writer) run(ctx context.Context) (err error) {
	defer recoverFault(&err)
	every := w.s.opts.FlushEvery
	ticker := time.NewTicker(every - rand.N(every)/2) // so that stores which start together don't write together
	defer ticker.Stop()
	for {
		var oldest <-chan struct{}
		if len(w.flushes) > 0 {
			oldest = w.flushes[0].done
		}
		select {
		case <-ctx.Done():
			w.s.queue.close(state.ErrClosed)
			return w.drainQueue(ctx)
		case <-w.s.failed:
			return w.s.failure
		case <-oldest:
			err = w.completeFlush()
		case <-ticker.C:
			ticker.Reset(every)
			if err = w.serveBarriers(ctx, true); err == nil && w.inserted > 0 {
				err = w.startFlush()
			}
		case <-w.s.queue.wake:
			err = w.serveBarriers(ctx, false)
		}
		if err != nil {
			return err
		}
	}
}

// drainQueue makes all committed entries durable.
func (w *writer) drainQueue(ctx context.Context) error {
	if err := w.serveBarriers(ctx, true); err != nil {
		return err
	}
	return w.flushAndWait()
}

// serveBarriers writes the cuts of the barriers that wait and runs their tasks. With all,
// it also writes the entries behind them.
func (w *writer) serveBarriers(ctx context.Context, all bool) error {
	barriers := w.s.queue.takeBarriers(all)
	w.slicer = w.planRests(ctx, barriers)
	for _, b := range barriers {
		err := w.s.Err()
		if err == nil && b.cut != nil {
			err = w.writeCut(b)
		}
		if err != nil {
			return err
		}
		if b.run != nil {
			b.runTask()
		}
	}
	return nil
}

// writeCut encodes a barrier's cut, and writes it unless only its digests are wanted. Compactions stand back meanwhile.
func (w *writer) writeCut(b *barrier) error {
	w.s.pacer.isWriting.Store(true)
	defer w.s.pacer.isWriting.Store(false)
	err := b.cut.encodeDeferred(codec.Unshared(w.s.opts.Codec), &w.slicer)
	if err != nil || b.digestsOnly {
		return err
	}
	return w.writeRun(newRun(b.cut, &w.slicer), b.frequent)
}

// planRests lets the writer rest for a time, unless somebody waits for it before then.
func (w *writer) planRests(ctx context.Context, barriers []*barrier) slicer {
	if slices.ContainsFunc(barriers, (*barrier).isAwaited) {
		return slicer{}
	}
	s := w.s
	until := time.Now().Add(min(s.opts.FlushEvery/2, maxRestingTime))
	return newSlicer(func() bool {
		return time.Now().Before(until) && ctx.Err() == nil && s.Err() == nil && !s.queue.isAwaited(s.written.Load())
	})
}

// startFlush starts a memtable flush. It waits, as Pebble would, if flushes or compactions are far behind.
func (w *writer) startFlush() error {
	index := w.s.written.Load()
	done, err := w.s.db.AsyncFlush()
	if err != nil {
		return fmt.Errorf("flush at %d: %w", index, err)
	}
	w.flushes = append(w.flushes, flush{index, done})
	w.inserted = 0
	w.stats.flushes.Add(1)
	if err := w.awaitFlushes(maxFlushes); err != nil {
		return err
	}
	return w.awaitCompactions()
}

// flushAndWait makes everything written so far durable.
func (w *writer) flushAndWait() error {
	if w.inserted > 0 {
		if err := w.startFlush(); err != nil {
			return err
		}
	}
	return w.awaitFlushes(0)
}

// awaitFlushes waits until at most limit flushes are under way.
func (w *writer) awaitFlushes(limit int) (err error) {
	for err == nil && len(w.flushes) > limit {
		select {
		case <-w.flushes[0].done:
			err = w.completeFlush()
		case <-w.s.failed:
			err = w.s.failure
		}
	}
	return err
}

// completeFlush advances the durable index past the oldest flush, which is done.
func (w *writer) completeFlush() error {
	if err := w.s.Err(); err != nil {
		return err
	}
	w.s.durable.Store(w.flushes[0].index)
	w.flushes = w.flushes[1:]
	return nil
}

// awaitCompactions starts or hurries compactions that are behind, and waits while they are far behind.
func (w *writer) awaitCompactions() error {
	for {
		m := w.s.db.Metrics()
		w.s.compress.Store(m.DiskSpaceUsage() > compressedBytes)
		if m.Levels[0].Sublevels >= wholeSublevels {
			trySignal(w.s.compactor.wake)
		}
		if m.Levels[0].Sublevels > restingSublevels {
			w.hurryCompactions()
		}
		if m.Levels[0].Sublevels <= maxSublevel {
			return nil
		}
		select {
		case <-time.After(20 * time.Millisecond):
		case <-w.s.failed:
			return w.s.failure
		}
	}
}

// hurryCompactions ends their rests until the next run has been written.
func (w *writer) hurryCompactions() { w.s.pacer.hurryFor(w.s.opts.FlushEvery) }
