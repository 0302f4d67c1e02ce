package pebblestate

import (
	"fmt"
	"runtime"
	"testing"
	"weak"

	"github.com/cockroachdb/pebble/v2/vfs"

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
	if s.cells.get(held.hash, held.id) != nil {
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
