package pebblestate

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
)

func TestCompactionRestsUnlessHurried(t *testing.T) {
	const slices = 100
	for name, c := range map[string]struct {
		prepare func(p *pacer)
		rests   int
	}{
		"calm":           {func(*pacer) {}, slices},
		"hurried":        {func(p *pacer) { p.hurryFor(time.Second) }, 0},
		"hurried before": {func(p *pacer) { p.hurryFor(-time.Second) }, slices},
		"closing":        {func(p *pacer) { p.closing.Store(true) }, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var p pacer
			c.prepare(&p)
			f, err := pacedFS{vfs.NewMem(), &p}.Create("000001.sst", compactionCategory)
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			for range slices {
				f.(*slicedFile).slicer.began = time.Now().Add(-sliceTime) // the work of a slice
				if _, err := f.Write([]byte("block")); err != nil {
					t.Fatal(err)
				}
			}
			if rests := int(time.Since(began) / restTime); rests != c.rests {
				t.Errorf("%s: %d rests; want %d", name, rests, c.rests)
			}
		})
	}
}

func TestCompactionWaitsForTheWriter(t *testing.T) {
	for name, release := range map[string]func(p *pacer){
		"the writer is done":            func(p *pacer) { p.isWriting.Store(false) },
		"the writer needs a compaction": func(p *pacer) { p.hurryFor(time.Hour) },
		"the store closes":              func(p *pacer) { p.closing.Store(true) },
	} {
		synctest.Test(t, func(t *testing.T) {
			var p pacer
			f, err := pacedFS{vfs.NewMem(), &p}.Create("000001.sst", compactionCategory)
			if err != nil {
				t.Fatal(err)
			}
			p.isWriting.Store(true)
			began := time.Now()
			time.AfterFunc(time.Second, func() { release(&p) })
			if _, err := f.Write([]byte("block")); err != nil {
				t.Fatal(err)
			}
			if waited := time.Since(began); waited < time.Second || waited > time.Second+20*restTime {
				t.Errorf("%s after 1s, and the compaction has waited %v", name, waited)
			}
		})
	}
}

// writebackFile notes how much was written whenever it is asked for its descriptor, as a writeback does.
type writebackFile struct {
	vfs.File
	written int
	askedAt []int
}

func (f *writebackFile) Write(b []byte) (int, error) {
	f.written += len(b)
	return len(b), nil
}

func (f *writebackFile) Fd() uintptr {
	f.askedAt = append(f.askedAt, f.written)
	return vfs.InvalidFd
}

func TestTableIsHandedToTheDiskInPieces(t *testing.T) {
	if runtime.GOOS != "linux" {
		tier.SkipHere(t, "only Linux writes a part of a file back")
	}
	file := &writebackFile{}
	table := &trickledFile{File: file, pieceBytes: trickleBytes}
	for range 5 {
		if _, err := table.Write(make([]byte, trickleBytes/2)); err != nil {
			t.Fatal(err)
		}
	}
	if want := []int{trickleBytes, 2 * trickleBytes}; !slices.Equal(file.askedAt, want) {
		t.Errorf("writebacks began after %v bytes; want %v", file.askedAt, want)
	}
}

func TestOnlyBacklogsAreHandedOverInLargePieces(t *testing.T) {
	for run, want := range map[backlog]int64{
		{entries: 5_000, bytes: 5 << 20}:   trickleBytes, // an order each
		{entries: 10_000, bytes: 64 << 20}: trickleBytes, // a few orders each, and a full queue
		{entries: 100, bytes: 64 << 20}:    backlogPieceBytes,
	} {
		file, err := pacedFS{vfs.NewMem(), &pacer{}}.Create(tablePrefix+"0", chooseCategory(run))
		if err != nil {
			t.Fatal(err)
		}
		if got := file.(*trickledFile).pieceBytes; got != want {
			t.Errorf("run %+v: pieces of %d bytes; want %d", run, got, want)
		}
	}
}

// categoryFS reports the category of each sstable that is created.
type categoryFS struct {
	vfs.FS
	created chan vfs.DiskWriteCategory
}

func (c categoryFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if isTableFile(name) {
		c.created <- category
	}
	return c.FS.Create(name, category)
}

// A newer Pebble might label its compactions otherwise, and they would not rest any more.
func TestCompactionsAreRecognised(t *testing.T) {
	fs := categoryFS{vfs.NewMem(), make(chan vfs.DiskWriteCategory, 100)}
	s := start(t, Options{FS: fs})
	for i := range 2 {
		s.Cell(state.CellID{Key: "k"}).Set(testTables[0], "", &item{Number: int64(i)}, 0)
		s.Commit(uint64(i + 1))
		if err := s.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false); err != nil {
		t.Fatal(err)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	close(fs.created)
	var last vfs.DiskWriteCategory
	for last = range fs.created {
	}
	if last != compactionCategory {
		t.Errorf("the compaction's file has category %q; want %q", last, compactionCategory)
	}
}

func TestHighLoadHurriesCompactions(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem(), FlushBytes: 1 << 20, FlushEvery: time.Hour})
	index := uint64(0)
	for _, c := range []struct {
		rows    int
		mayRest bool
	}{{2, true}, {40, false}} {
		for range c.rows {
			index++
			s.Cell(state.CellID{Key: fmt.Sprint(index)}).Set(testTables[0], "", &item{Text: strings.Repeat("x", 60_000)}, 0)
			s.Commit(index)
		}
		if err := s.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		if s.pacer.mayRest() != c.mayRest {
			t.Errorf("after %d rows of 60 kB compactions may rest = %t; want %t", c.rows, !c.mayRest, c.mayRest)
		}
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
