package pebblestate

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

func TestStoredReportsMissingRowAsDamage(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem()})
	id := state.CellID{Shard: 7, Key: "k"}
	s.Cell(id).Set(testTables[0], "a", &item{Number: 1}, 0)
	s.Commit(1)
	if err := errors.Join(s.Flush(t.Context()), s.db.Delete(appendRowKey(nil, id, testTables[0], "a"), pebble.NoSync)); err != nil {
		t.Fatal(err)
	}
	v, err := s.View(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if err := v.Stored(7, func(state.StoredRow) bool { return true }); !errors.Is(err, state.ErrDamaged) {
		t.Errorf("Stored = %v; want state.ErrDamaged", err)
	}
	if err := s.end(); !errors.Is(err, state.ErrDamaged) {
		t.Errorf("Run = %v; want state.ErrDamaged", err)
	}
}

// A view stands still while entries are applied, and ends with the store.
func TestView(t *testing.T) {
	ctx := context.Background()
	s := start(t, Options{FS: vfs.NewMem()})
	id := state.CellID{Shard: 7, Stage: 1, Key: "k"}
	for i := range 5 {
		s.Cell(id).Set(testTables[0], fmt.Sprint(i), &item{Number: int64(i)}, 0)
	}
	s.Cell(state.CellID{Shard: 7, Stage: 1, Key: "l"}).Set(testTables[0], "x", &item{}, 0)
	s.Commit(3)
	v, err := s.View(ctx)
	if err != nil {
		t.Fatal(err)
	}
	s.Cell(id).Delete(testTables[0], "2")
	s.Commit(4)
	if got, err := v.Get(id, testTables[0], "2"); err != nil || got.(*item).Number != 2 || v.Index() != 3 {
		t.Errorf("view at %d: Get = %v, %v; want row 2 of index 3", v.Index(), got, err)
	}
	if got, err := v.Get(id, testTables[0], "9"); got != nil || err != nil {
		t.Errorf("Get(no row) = %v, %v; want nil", got, err)
	}
	var rows []string
	err = v.Scan(id, testTables[0], "", "1", func(row string, _ state.Visitable) bool {
		rows = append(rows, row)
		return len(rows) < 3
	})
	if got := fmt.Sprint(rows); err != nil || got != "[1 2 3]" {
		t.Errorf("Scan from 1 = %s, %v; want [1 2 3]", got, err)
	}
	var keys []string
	err = v.Cells(7, 1, "k\x00", func(key string) bool { keys = append(keys, key); return true })
	if got := fmt.Sprint(keys); err != nil || got != "[l]" {
		t.Errorf("Cells after k = %s, %v; want [l]", got, err)
	}
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	release := s.hold()
	if _, err := s.View(canceled); !errors.Is(err, context.Canceled) {
		t.Errorf("View(canceled) = %v", err)
	}
	release()
	if err := s.end(); err != nil {
		t.Fatal(err) // an abandoned or open view would be a leak
	}
	if _, err := v.Get(id, testTables[0], "2"); !errors.Is(err, state.ErrClosed) {
		t.Errorf("Get after Close = %v; want %v", err, state.ErrClosed)
	}
	if err := v.Close(); err != nil {
		t.Error(err)
	}
	if _, err := s.View(ctx); !errors.Is(err, state.ErrClosed) {
		t.Errorf("View after Close = %v; want %v", err, state.ErrClosed)
	}
}

// If the store forgot a view first, it could close Pebble under the view's iterator.
func TestViewIsTrackedUntilItsIteratorIsClosed(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem()})
	rows, err := s.Browse(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	rows.Cell(state.CellID{Shard: 7, Key: "k"}) // opens the iterator
	v := rows.(*browser).rowSource.(*view)
	isOpen := func() bool { return v.withSnapshot("test", func(pebble.Reader) error { return nil }) == nil }

	s.mu.Lock() // the store can't forget the view
	closed := make(chan error, 1)
	go func() { closed <- rows.Close() }()
	for deadline := time.Now().Add(30 * time.Second); isOpen() && time.Now().Before(deadline); {
		runtime.Gosched()
	}
	if isOpen() {
		t.Error("the view stays open until the store has forgotten it")
	}
	s.mu.Unlock()
	if err := errors.Join(s.end(), <-closed); err != nil {
		t.Error(err)
	}
}
