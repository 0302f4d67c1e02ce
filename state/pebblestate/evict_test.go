package pebblestate

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
)

// What leaves memory is really given back, also while somebody holds one that has left.
func TestEvictedIsCollected(t *testing.T) {
	const keys = 100
	s := start(t, Options{FS: vfs.NewMem(), HotBytes: 1})
	cells := make([]weak.Pointer[cell], keys)
	var held *cell
	for i := range keys {
		c := s.Cell(state.CellID{Key: fmt.Sprint("k", i)}).(*cell)
		c.Set(testTables[0], "r", &item{Number: 1}, 0)
		cells[i] = weak.Make(c)
		if i == keys/2 {
			held = c
		}
		s.Commit(uint64(i + 1))
		written(t, s)
	}
	if s.cells.findCell(held.hash, held.id) != nil {
		t.Fatal("the key that is held has not left memory: the test sees nothing")
	}
	runtime.GC()
	left := 0
	for _, c := range cells {
		if c.Value() != nil {
			left++
		}
	}
	// The one that is held, and a few that are in use.
	if left > 10 {
		t.Errorf("%d of %d keys are still in memory", left, keys)
	}
	runtime.KeepAlive(held)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

func startInMemory(t *testing.T, o Options) *running {
	t.Helper()
	o.FS = vfs.NewMem()
	s := start(t, o)
	t.Cleanup(func() {
		if err := s.end(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// Cells that every entry adds to, as the dead letters of each shard in a flood of them.
func TestGrowingCellsStayWithinHotBytes(t *testing.T) {
	const hot, cells, entries = 1 << 20, 64, 400
	s := startInMemory(t, Options{HotBytes: hot})
	var peak int64
	for i := 1; i <= entries; i++ {
		for k := range cells {
			s.Cell(state.CellID{Key: fmt.Sprint(k)}).Set(testTables[0], fmt.Sprint(i), &item{Number: int64(i)}, 0)
		}
		s.Commit(uint64(i))
		peak = max(peak, s.hotBytes())
		if i%20 == 0 {
			written(t, s)
		}
	}
	if peak > hot {
		t.Errorf("rows took %d bytes; want at most %d", peak, hot)
	}
	rows := 0
	s.Cell(state.CellID{Key: "0"}).Scan(testTables[0], "", "", func(string, state.Visitable) bool { rows++; return true })
	if rows != entries {
		t.Errorf("a cell has %d rows; want %d", rows, entries)
	}
}

func liveHeap() int64 {
	runtime.GC()
	runtime.GC() // empties the pools
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// Neither the writer's buffers nor the maps of cells stay as large as a burst has made them.
func TestMemoryOfBurstIsReleased(t *testing.T) {
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		tier.SkipHere(t, "with the race detector Pebble may keep its memtables on the heap that is measured")
	}
	const entries, rows, allowed = 60, 1000, 768 << 10
	s := start(t, Options{Dir: t.TempDir(), FlushEvery: 50 * time.Millisecond})
	defer func() {
		if err := s.end(); err != nil {
			t.Error(err)
		}
	}()
	// Each filter of evicted keys gets its first part with its first key, and keeps it: 400 KB together.
	for i := range s.index.evicted {
		s.index.evicted[i].addPart()
	}
	before := liveHeap()
	for i := range 2 * entries {
		c := s.Cell(state.CellID{})
		for k := range rows {
			if row := fmt.Sprintf("%0100d", i%entries*rows+k); i < entries {
				c.Set(testTables[0], row, &item{}, 0)
			} else {
				c.Delete(testTables[0], row)
			}
		}
		s.Commit(s.Applied() + 1)
	}
	tick := time.Tick(50 * time.Millisecond)
	for deadline := time.Now().Add(20 * time.Second); liveHeap()+s.log.bytes-before > allowed; <-tick {
		if time.Now().After(deadline) {
			t.Fatalf("an empty store takes %d bytes more than before the burst; want at most %d", liveHeap()+s.log.bytes-before, allowed)
		}
		s.Commit(s.Applied() + 1)
	}
}

// One row that is not written must not keep in memory all that is loaded after it.
func TestLoadsDoNotPileUp(t *testing.T) {
	const hot, keys = 64 << 10, 2000
	s := startInMemory(t, Options{HotBytes: hot, FlushBytes: hot / 4, FlushEvery: time.Hour})
	for i := range keys {
		s.Cell(state.CellID{Key: fmt.Sprint(i)}).Set(testTables[0], "", &item{}, 0)
	}
	s.Commit(1)
	written(t, s)
	s.Cell(state.CellID{}).Set(testTables[0], "", &item{}, 0)
	s.Commit(2)
	for i := range keys {
		s.Look(state.CellID{Key: fmt.Sprint(i)}, func(state.Cell) {})
		if i%100 == 0 {
			s.settle()
		}
	}
	if got := s.hotBytes(); got > 2*hot {
		t.Errorf("rows take %d bytes; want about %d", got, hot)
	}
}

// A row that is overwritten unread is not decoded. Its record may be evicted before a rollback.
func TestRollbackToEvictedRow(t *testing.T) {
	s := startInMemory(t, Options{HotBytes: 1})
	id, table := state.CellID{Key: "k"}, testTables[0]
	s.Cell(id).Set(table, "r", &item{Number: 1}, 0)
	s.Commit(1)
	written(t, s)
	s.Cell(id).Set(table, "r", &item{Number: 2}, 0)
	s.Look(state.CellID{}, func(state.Cell) {})
	s.Rollback(0)
	if got, _ := s.Cell(id).Get(table, "r").(*item); got == nil || got.Number != 1 {
		t.Errorf("Get = %v; want number 1", got)
	}
}

// A queue that is far longer than memory gives its rows back in order.
func TestQueueBeyondMemory(t *testing.T) {
	const hot, rows = 256 << 10, 10_000
	s, table := startInMemory(t, Options{HotBytes: hot, FlushBytes: hot / 4}), testTables[0]
	for i := range rows {
		c := s.Cell(state.CellID{})
		c.Set(table, fmt.Sprintf("%040d", i), &item{}, 0)
		if i%50 < 49 {
			continue
		}
		first := ""
		c.Scan(table, "", "", func(row string, _ state.Visitable) bool { first = row; return false })
		if want := fmt.Sprintf("%040d", i/50); first != want {
			t.Fatalf("first row = %s; want %s", first, want)
		}
		c.Delete(table, first)
		c.Set(testTables[1], "", &item{}, 0) // keeps the cell open
		s.Commit(uint64(i))
		s.settle()
		if got := s.hotBytes(); got > hot {
			t.Fatalf("%d rows take %d bytes; want at most %d", i, got, hot)
		}
	}
}

// Memory stays bounded, and the order of use decides who goes.
func TestEviction(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem(), HotBytes: 64 << 10})
	hot := state.CellID{Shard: 1, Key: "hot"}
	for i := range 2000 {
		s.Cell(hot).Set(testTables[0], "r", &item{Number: int64(i)}, 0)
		s.Cell(state.CellID{Shard: 1, Key: fmt.Sprint(i)}).Set(testTables[0], "r", &item{Text: strings.Repeat("x", 100)}, 0)
		s.Commit(uint64(i + 1))
		if i%20 == 0 {
			if err := s.Flush(context.Background()); err != nil {
				t.Fatal(err)
			}
		}
	}
	n := s.Stats()
	if n.HotBytes > 96<<10 || n.Evictions < 1500 {
		t.Errorf("stats = %+v; want about 64 KiB in memory", n)
	}
	if n.Misses != 2001 {
		t.Errorf("misses = %d; want one for each key: the hot one must stay", n.Misses)
	}
	for i := 0; i < 2000; i += 97 {
		if s.Cell(state.CellID{Shard: 1, Key: fmt.Sprint(i)}).Get(testTables[0], "r") == nil {
			t.Errorf("row of key %d is gone", i)
		}
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// What is not written cannot be evicted, also when there is no memory for it.
func TestUnwrittenRowsStay(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem(), HotBytes: 1})
	release := s.hold()
	for i := range 300 {
		s.Cell(state.CellID{Key: fmt.Sprint(i)}).Set(testTables[0], "r", &item{Number: int64(i)}, 0)
		s.Commit(uint64(i + 1))
	}
	if w := s.Written(); w != 0 {
		t.Fatalf("Written = %d while the writer is held", w)
	}
	for i := range 300 {
		if got, ok := s.Cell(state.CellID{Key: fmt.Sprint(i)}).Get(testTables[0], "r").(*item); !ok || got.Number != int64(i) {
			t.Fatalf("row %d = %v while it is not written", i, got)
		}
	}
	release()
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// Queries alone must not fill the memory: they come between entries, and there may be none.
func TestLooksAreForgotten(t *testing.T) {
	const hot, keys = 64 << 10, 20_000
	s := start(t, Options{FS: vfs.NewMem(), HotBytes: hot})
	for i := range keys {
		s.Look(state.CellID{Key: fmt.Sprint("k", i)}, func(c state.Cell) { c.Get(testTables[0], "r") })
		if s.hotBytes() > 2*hot {
			t.Fatalf("%d keys were looked at, and %d bytes are in memory; want about %d", i+1, s.hotBytes(), hot)
		}
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
