package pebblestate

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// compactor merges all runs before Pebble would, for either of two reasons.
//
// Pebble lets many runs overlap, which is best while rows are only written. But a cell that keeps changing
// is in every run, so no Bloom filter helps, and each seek reads a block of each. The compactor rewrites the
// store once seeks have lost as much time as that takes, so it at most doubles the loss.
//
// And a backlog leaves runs of several sstables each, below the single ones of a calm load. Pebble would merge the former
// range by range, and then rewrite everything once more for the latter. So the compactor does it all at once, just before.
type compactor struct {
	seeks atomic.Int64
	wake  chan struct{} // has a token after every seeksPerCheck seeks, and from wholeSublevels on
}

const (
	seeksPerCheck = 1024
	seekBytes     = 2048 // can be compacted in the time that a seek spends in an sstable that has its cell
	// wholeSublevels leaves room for the run that is being written when the writer counts them.
	wholeSublevels = mergedRuns - 2
)

// countSeek is safe for any goroutine.
func (c *compactor) countSeek() {
	if c.seeks.Add(1)%seeksPerCheck == 0 {
		trySignal(c.wake)
	}
}

// compactEarly is the compactor's goroutine. It leaves a store of several levels to Pebble,
// because runs would pile up while all of it is rewritten.
func (s *Store) compactEarly(ctx context.Context) (err error) {
	defer recoverFault(&err)
	var start int64 // extra visits that merging the present runs would not have saved
	for {
		select {
		case <-s.compactor.wake:
		case <-ctx.Done():
			return nil
		}
		m := s.db.Metrics()
		size, extra := m.Total().TablesSize, s.countExtraVisits(m)
		if m.Levels[0].Sublevels < 2 || size > baseBytes {
			start = extra
			continue
		}
		start = min(start, extra)
		slowsReads := (extra-start)*seekBytes >= size
		// Runs that are being merged count too. The writer wakes the compactor again with its next run.
		isDue := m.Levels[0].Sublevels >= wholeSublevels && m.Compact.NumInProgress == 0 && s.pacer.mayRest()
		if !slowsReads && !isDue {
			continue
		}
		if err := s.db.Compact(ctx, []byte{0}, []byte{0xff}, false); err != nil && ctx.Err() == nil {
			return fmt.Errorf("compact: %w", err)
		}
		start = s.countExtraVisits(s.db.Metrics())
		s.disk.renew.Store(true)
	}
}

// countExtraVisits returns how many more sstables than one per seek have passed their Bloom filter.
func (s *Store) countExtraVisits(m *pebble.Metrics) int64 {
	return m.Filter.Misses - s.compactor.seeks.Load()
}
