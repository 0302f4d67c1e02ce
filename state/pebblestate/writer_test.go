package pebblestate

import (
	"fmt"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// An orderly stop keeps everything; the next start finds it.
func TestStopFlushes(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := start(t, Options{FS: fs, FlushEvery: time.Hour})
	for i := range 10 {
		s.Cell(state.CellID{Key: "k"}).Set(testTables[0], fmt.Sprint(i), &item{}, 0)
		s.Commit(uint64(i + 1))
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, Options{FS: fs.CrashClone(vfs.CrashCloneCfg{})})
	if s.Applied() != 10 || s.Cell(state.CellID{Key: "k"}).Count(testTables[0]) != 10 {
		t.Errorf("after an orderly stop: index %d, %d rows; want 10 and 10", s.Applied(), s.Cell(state.CellID{Key: "k"}).Count(testTables[0]))
	}
	if err := faulted(func() { s.Commit(10) }); err == nil {
		t.Error("committing an index twice is no fault")
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// A view's run is an sstable, which costs least, until frequent views have piled some up.
func TestFrequentViewsMakeFewSstables(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem(), FlushEvery: time.Hour})
	for n := range mergedRuns / 2 {
		for i := range 1500 {
			s.Cell(state.CellID{Key: fmt.Sprint(i)}).Set(testTables[0], fmt.Sprint(n), &item{Text: fmt.Sprintf("%01000d", n)}, 0)
		}
		s.Commit(uint64(n + 1))
		view, err := s.View(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if err := view.Close(); err != nil {
			t.Fatal(err)
		}
		if durable := s.durable.Load() == uint64(n+1); n == 0 && !durable || n > mergedRuns/4+1 && durable {
			t.Errorf("view %d made an sstable = %t; want only the first ones to", n+1, durable)
		}
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
