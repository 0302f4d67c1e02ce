package pebblestate

import (
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"anabranch.dev/state"
)

// awaitCopies returns when the prefetcher has dealt with all hints so far, or the store has failed.
func (r *running) awaitCopies() {
	for range prefetchBatches + 1 { // the last one fits only once the first was received
		select {
		case r.prefetcher.batches <- nil:
		case <-r.failed:
		}
	}
	for len(r.prefetcher.batches) > 0 && r.Err() == nil { // or the next hint would be dropped
		runtime.Gosched()
	}
}

// evictAll writes other rows until nothing that is in the log now is left.
func (r *running) evictAll(t *testing.T) {
	t.Helper()
	for end := r.log.segmentStart(len(r.log.segments)); r.log.start < end; r.Commit(r.Applied() + 1) {
		r.Cell(state.CellID{}).Set(testTables[0], fmt.Sprint(r.Applied()), &item{Text: reasons[:8<<10]}, 0)
		written(t, r)
	}
}

// startWithColdCells returns a store that has just been opened, and cells that have a row in each table.
func startWithColdCells(t *testing.T, o Options, cells int) (s *running, ids []state.CellID) {
	t.Helper()
	s = start(t, o)
	if s.HasColdRows() {
		t.Error("HasColdRows of a new store = true")
	}
	for i := range cells {
		ids = append(ids, state.CellID{Shard: state.Shard(i % 7), Key: fmt.Sprint("k", i)})
		for _, table := range testTables {
			s.Cell(ids[i]).Set(table, "a", &item{Number: int64(i)}, 0)
		}
	}
	s.Commit(1)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	if s = start(t, o); !s.HasColdRows() {
		t.Error("HasColdRows after a restart = false")
	}
	return s, ids
}

func TestPrefetchedCellsNeedNoSeek(t *testing.T) {
	s, ids := startWithColdCells(t, Options{FS: vfs.NewMem(), HotBytes: 1 << 20}, 20)
	for _, when := range []string{"after a restart", "after eviction"} {
		s.Prefetch(ids, 0)
		s.awaitCopies()
		seeks := s.compactor.seeks.Load()
		for i, id := range ids {
			for _, table := range testTables {
				if got, ok := s.Cell(id).Get(table, "a").(*item); !ok || got.Number != int64(i) {
					t.Errorf("%s: row of %s at %q = %v; want %d", when, table, id.Key, got, i)
				}
			}
		}
		if n := s.compactor.seeks.Load() - seeks; n != 0 {
			t.Errorf("%s: %d seeks on the apply goroutine; want none", when, n)
		}
		s.Commit(s.Applied() + 1)
		if n := s.prefetcher.bytes.Load(); n != 0 {
			t.Errorf("%s: copies that were taken hold %d bytes", when, n)
		}
		s.opts.limits.probationUses = 0 // so that the slots go too
		s.evictAll(t)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// A copy lacks the rows that were added since. Once they are evicted, it would hide them.
func TestOutdatedCopyIsNotUsed(t *testing.T) {
	o := Options{FS: vfs.NewMem(), HotBytes: 256 << 10, limits: defaultLimits}
	o.limits.probationUses, o.limits.deferredRows = 0, 0
	s, ids := startWithColdCells(t, o, 1)
	s.Cell(ids[0])
	s.evictAll(t)
	s.Prefetch(ids, 0)
	s.awaitCopies()
	s.Cell(ids[0]).Set(testTables[0], "b", &item{Number: 7}, 0)
	s.Commit(s.Applied() + 1)
	s.evictAll(t)
	if got := s.Cell(ids[0]).Get(testTables[0], "b"); got == nil {
		t.Error("a row that was added after the copy is gone")
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

func TestUnusedCopiesStayWithinTheirMemory(t *testing.T) {
	s, ids := startWithColdCells(t, Options{FS: vfs.NewMem(), HotBytes: 1 << 20}, 2000)
	for limit := s.opts.prefetchBytes(); len(ids) > 0; ids = ids[500:] {
		s.Prefetch(ids[:500], 0)
		s.awaitCopies()
		if n := s.prefetcher.bytes.Load(); n < limit/2 || n > limit+1<<10 || s.hotBytes() < n {
			t.Errorf("copies hold %d bytes, and all rows %d; want most of %d, and counted", n, s.hotBytes(), limit)
		}
		s.Commit(s.Applied() + 1)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

func TestFaultWhileReadingAheadFailsTheStore(t *testing.T) {
	var broken atomic.Bool
	s, ids := startWithColdCells(t, Options{FS: errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if broken.Load() && op.Kind == errorfs.OpFileReadAt {
			return syscall.EIO
		}
		return nil
	}))}, 2000)
	broken.Store(true)
	s.Prefetch(ids, 0)
	s.awaitCopies()
	if s.Err() == nil {
		t.Fatal("the store has not failed")
	}
	<-s.stopped // commits are refused a moment after the failure shows
	if err := faulted(func() { s.Commit(2) }); !errors.Is(err, syscall.EIO) || !errors.Is(err, state.ErrDamaged) {
		t.Errorf("Commit raised %v; want %v as damage", err, syscall.EIO)
	}
	if err := s.end(); !errors.Is(err, syscall.EIO) {
		t.Errorf("Run = %v; want %v", err, syscall.EIO)
	}
}

func TestRunsAreMergedOnceTheyAreRead(t *testing.T) {
	const runs = 8
	s, ids := startWithColdCells(t, Options{FS: vfs.NewMem()}, 1)
	for range runs {
		s.Cell(ids[0]).Set(testTables[0], "a", &item{}, 0)
		s.Commit(s.Applied() + 1)
		written(t, s)
	}
	if n := s.db.Metrics().Levels[0].Sublevels; n < runs {
		t.Errorf("%d runs overlap while nothing is read; want at least %d", n, runs)
	}
	if err := s.disk.closeIterator(); err != nil { // it is older than the runs
		t.Fatal(err)
	}
	for range seeksPerCheck {
		s.pinCell(ids[0]).loadTables()
	}
	awaitMergedRuns(t, s)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// Pebble would leave these runs alone: they are fewer than it merges.
func TestRunsOfACalmStoreAreMergedBeforePebbleWould(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem(), FlushEvery: time.Hour})
	for run := range wholeSublevels {
		if n := s.db.Metrics().Levels[0].Sublevels; int(n) != run {
			t.Fatalf("%d of %d runs overlap; want all", n, run)
		}
		s.Cell(state.CellID{Key: "k"}).Set(testTables[0], "", &item{Number: int64(run)}, 0)
		s.Commit(uint64(run + 1))
		if err := s.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	// The writer counts the runs like this as it begins the next one.
	if err := s.runAtBarrier(t.Context(), s.writer.awaitCompactions, nil); err != nil {
		t.Fatal(err)
	}
	awaitMergedRuns(t, s)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

func awaitMergedRuns(t *testing.T, s *running) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); s.db.Metrics().Levels[0].Sublevels > 0; runtime.Gosched() {
		if time.Now().After(deadline) {
			t.Fatalf("%d runs still overlap; want them merged", s.db.Metrics().Levels[0].Sublevels)
		}
	}
}
