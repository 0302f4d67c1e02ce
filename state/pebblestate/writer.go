package pebblestate

import (
	"context"
	"fmt"
	"time"
)

const maxFlushes = 2 // flushes under way at which the writer waits

// writer is the state of [Store.Run].
type writer struct {
	s        *Store
	digests  digests // as of the last run
	unmarked bool    // the format is not written yet
	inserted int64   // bytes in Pebble's memory since the last flush was started
	flushes  []flush // under way, oldest first
	stats    writerStats
}

// flush makes everything up to an index durable.
type flush struct {
	index uint64
	done  <-chan struct{}
}

// Run writes behind what is committed, until ctx is done; then it writes and
// flushes what is left. It returns the fault of the disk that ended it, if any.
// It must be called once.
func (s *Store) Run(ctx context.Context) error {
	defer close(s.stopped)
	if s.running.Swap(true) {
		return nil // Close came first, and the log is gone
	}
	done, prepared := make(chan struct{}), make(chan error)
	go func() { prepared <- s.log.prepareSegments(done) }()
	err := s.writer.run(ctx)
	close(done)
	if err := firstError(err, <-prepared); err != nil {
		s.fail(err)
	}
	s.queue.close(errClosed)
	if failure := s.Err(); failure != nil {
		return fmt.Errorf("state %s: %w", s.o.Dir, failure)
	}
	return nil
}

func (w *writer) run(ctx context.Context) (err error) {
	defer catch(&err)
	ticker := time.NewTicker(w.s.o.FlushEvery)
	defer ticker.Stop()
	for {
		var oldest <-chan struct{}
		if len(w.flushes) > 0 {
			oldest = w.flushes[0].done
		}
		select {
		case <-ctx.Done():
			w.s.queue.close(errClosed)
			return w.finish()
		case <-w.s.failed:
			return w.s.failure
		case <-oldest:
			err = w.reap()
		case <-ticker.C:
			if err = w.serveMarkers(true); err == nil && w.inserted > 0 {
				err = w.flush()
			}
		case <-w.s.queue.wake:
			err = w.serveMarkers(false)
		}
		if err != nil {
			return err
		}
	}
}

// finish brings everything that was committed to the disk.
func (w *writer) finish() error {
	if err := w.serveMarkers(true); err != nil {
		return err
	}
	return w.flushAndWait()
}

// serveMarkers writes the cuts of the markers that wait and runs their tasks. With all,
// it also writes the entries behind them.
func (w *writer) serveMarkers(all bool) error {
	for _, m := range w.s.queue.take(all) {
		err := w.s.Err()
		if err == nil && m.cut != nil {
			if err = m.cut.encodeDeferred(w.s.o.Codec); err == nil && !m.digestsOnly {
				err = w.write(newRun(m.cut), m.often)
			}
		}
		if err != nil {
			return err
		}
		if m.run != nil {
			m.execute()
		}
	}
	return nil
}

// flush starts to make durable what was written. When too much is under way it
// waits, as Pebble would.
func (w *writer) flush() error {
	index := w.s.written.Load()
	done, err := w.s.db.AsyncFlush()
	if err != nil {
		return fmt.Errorf("flush at %d: %w", index, err)
	}
	w.flushes = append(w.flushes, flush{index, done})
	w.inserted = 0
	w.stats.flushes.Add(1)
	for len(w.flushes) > maxFlushes {
		if err := w.await(); err != nil {
			return err
		}
	}
	return w.awaitCompactions()
}

// flushAndWait makes durable what was written.
func (w *writer) flushAndWait() error {
	if w.inserted > 0 {
		if err := w.flush(); err != nil {
			return err
		}
	}
	for len(w.flushes) > 0 {
		if err := w.await(); err != nil {
			return err
		}
	}
	return nil
}

// await waits for the oldest flush under way.
func (w *writer) await() error {
	select {
	case <-w.flushes[0].done:
		return w.reap()
	case <-w.s.failed:
		return w.s.failure
	}
}

// reap takes note of the oldest flush, which is done.
func (w *writer) reap() error {
	if err := w.s.Err(); err != nil {
		return err
	}
	w.s.durable.Store(w.flushes[0].index)
	w.flushes = w.flushes[1:]
	return nil
}

// awaitCompactions waits while compactions are far behind.
func (w *writer) awaitCompactions() error {
	var ticker *time.Ticker
	for {
		m := w.s.db.Metrics()
		w.s.compress.Store(m.DiskSpaceUsage() > compressedBytes)
		if m.Levels[0].Sublevels <= maxSublevel {
			return nil
		}
		if ticker == nil {
			ticker = time.NewTicker(20 * time.Millisecond)
			defer ticker.Stop()
		}
		select {
		case <-ticker.C:
		case <-w.s.failed:
			return w.s.failure
		}
	}
}
