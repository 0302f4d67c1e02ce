package pebblestate

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// A compaction while the sweep waits for an old view keeps the deleted row. The sweep must rewrite its output too.
func TestSweepOutlastsACompactionBesideAnOldView(t *testing.T) {
	const secret = "whoever-it-was"
	for _, runs := range []int{34, 36, 38} { // with others, renewing the MANIFEST happens to compact again
		o := Options{Dir: t.TempDir(), HotBytes: 1}
		s, index, row := start(t, o), uint64(0), testTables[0]
		set := func(id state.CellID, value *item) {
			if value == nil {
				s.Cell(id).Delete(row, "r")
			} else {
				s.Cell(id).Set(row, "r", value, 0)
			}
			index++
			s.Commit(index)
			if err := s.Flush(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		for n := range runs + 2 {
			set(state.CellID{Key: "other"}, &item{Number: int64(n)})
		}
		set(state.CellID{Shard: 3, Key: "person"}, &item{Text: secret})
		v, err := s.View(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		set(state.CellID{Shard: 3, Key: "person"}, nil)
		swept := make(chan error, 1)
		go func() { swept <- s.Sweep(t.Context()) }()
		for range 50 {
			if err := errors.Join(s.Flush(t.Context()), s.db.Compact(t.Context(), []byte{0}, []byte{0xff}, false)); err != nil {
				t.Fatal(err)
			}
		}
		err = v.Close()
		for len(swept) == 0 {
			index++
			s.Commit(index)
		}
		if err := errors.Join(err, <-swept); err != nil {
			t.Fatal(err)
		}
		if files := holding(t, o.Dir, secret); files != nil {
			t.Errorf("after %d runs and a sweep %s stands in %v", runs, secret, files)
		}
	}
}

// compactingFS compacts a store once, just before its files are listed.
type compactingFS struct {
	vfs.FS
	store atomic.Pointer[Store]
}

func (f *compactingFS) List(dir string) ([]string, error) {
	if s := f.store.Swap(nil); s != nil {
		if err := s.db.Compact(context.Background(), []byte{0}, []byte{0xff}, false); err != nil {
			return nil, err
		}
	}
	return f.FS.List(dir)
}

// Pebble may compact by itself before the sweep does. In an idle store, no later write replaces the result.
func TestSweepEndsAfterPebbleHasCompacted(t *testing.T) {
	files := &compactingFS{FS: vfs.NewMem()}
	s := start(t, Options{Dir: "state", FS: files, HotBytes: 1})
	s.Cell(state.CellID{Key: "person"}).Set(testTables[0], "r", &item{}, 0)
	s.Commit(1)
	if err := s.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
	files.store.Store(s.Store)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := s.Sweep(ctx); err != nil {
		t.Fatal(err)
	}
}

// After a sweep no file holds what was deleted or overwritten before, as key or as
// value, though the state is read and written meanwhile. The store remembers it.
func TestSweep(t *testing.T) {
	const secret = "whoever-it-was"
	o := Options{Dir: t.TempDir(), HotBytes: 1}
	s := start(t, o)
	index, row := uint64(0), testTables[0]
	commit := func(number int) {
		s.Cell(state.CellID{Shard: 3, Key: fmt.Sprint("k", number)}).Set(row, "r", &item{Number: int64(number)}, 0)
		index++
		s.Commit(index)
	}
	flush := func() {
		t.Helper()
		if err := s.Flush(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	first, last := state.CellID{Key: secret}, state.CellID{Shard: 9, Key: secret}
	s.Cell(first).Set(row, secret, &item{}, 0)
	s.Cell(last).Set(row, "r", &item{Text: secret}, 0)
	s.Cell(state.CellID{Shard: 3, Key: "other"}).Set(row, "r", &item{Text: secret}, 0)
	commit(0)
	flush()
	s.Cell(first).Delete(row, secret)
	s.Cell(last).Delete(row, "r")
	s.Cell(state.CellID{Shard: 3, Key: "other"}).Set(row, "r", &item{}, 0)
	commit(1)
	flush()
	if holding(t, o.Dir, secret) == nil {
		t.Fatal("what was deleted was gone at once: the test sees nothing")
	}
	for range 2 { // also one that was swept before
		from := index
		swept := make(chan error, 1)
		go func() { swept <- s.Sweep(context.Background()) }()
		for n, done := 0, false; !done; n++ {
			select {
			case err := <-swept:
				if done = true; err != nil {
					t.Fatal(err)
				}
			default:
				commit(n % 1000)
			}
		}
		if files := holding(t, o.Dir, secret); files != nil {
			t.Errorf("after a sweep %s stands in %v", secret, files)
		}
		if w := s.Swept(); w.From < from || w.To < w.From || w.At == 0 {
			t.Errorf("Swept = %+v; want all up to %d", w, from)
		}
	}
	before := s.Swept()
	if err := s.Scrub(context.Background(), 0); err != nil {
		t.Error(err)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, o)
	if s.Swept() != before {
		t.Errorf("Swept = %+v after a restart; want %+v", s.Swept(), before)
	}
	if s.Cell(state.CellID{Shard: 3, Key: "k0"}).Get(row, "r") == nil {
		t.Error("a row is gone")
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// holding lists the files below a directory that hold a text. What Pebble deletes
// meanwhile holds none.
func holding(t *testing.T, dir, text string) (files []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if bytes.Contains(b, []byte(text)) {
			files = append(files, filepath.Base(path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// A store may be closed at any moment, for a snapshot takes its place: a sweep or a scrub
// of it ends with an error.
func TestCloseEndsSweepAndScrub(t *testing.T) {
	for n := range 40 {
		s := start(t, Options{Dir: t.TempDir(), HotBytes: 1})
		for i := range uint64(200) {
			s.Cell(state.CellID{Shard: 3, Key: fmt.Sprint("k", i)}).Set(testTables[0], "r", &item{Number: int64(i)}, 0)
			s.Commit(i + 1)
		}
		ended := make(chan error, 1)
		begun := make(chan struct{})
		go func() {
			close(begun)
			if n%2 == 0 {
				ended <- s.Sweep(context.Background())
			} else {
				ended <- s.Scrub(context.Background(), 0)
			}
		}()
		<-begun
		for i := range uint64(n * 5) { // at another moment each time
			s.Commit(201 + i)
		}
		if err := s.end(); err != nil {
			t.Fatal(err)
		}
		if err := <-ended; errors.Is(err, state.ErrDamaged) {
			t.Errorf("a store that was closed is taken for damaged: %v", err)
		}
	}
}

// Pebble numbers its files with at least six digits. A sweep that goes on while they
// become seven knows the new MANIFEST all the same.
func TestSweepWhileNumbersGrowLonger(t *testing.T) {
	o := Options{Dir: t.TempDir()}
	if err := start(t, o).end(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(o.Dir, "999980.log"), nil, 0o644); err != nil { // numbers go on behind it
		t.Fatal(err)
	}
	s := start(t, o)
	s.Commit(1)
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	if err := s.Sweep(ctx); err != nil {
		t.Error(err)
	}
	names, err := listFiles(s.opts.FS, s.opts.Dir, isManifestFile)
	if err != nil || len(names) != 1 || len(names[0]) != len("MANIFEST-1000000") {
		t.Errorf("MANIFESTs = %v, %v; want one of seven digits", names, err)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
