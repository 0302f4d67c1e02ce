package pebblestate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// A large run becomes several tables.
func TestLargeRun(t *testing.T) {
	s := start(t, Options{FS: vfs.NewMem(), FlushBytes: 1 << 30})
	text := strings.Repeat("x", 60_000)
	const rows = 600
	for i := range rows {
		s.Cell(state.CellID{Shard: state.Shard(i % 7), Key: fmt.Sprint(i)}).Set(testTables[0], "", &item{Number: int64(i), Text: text}, 0)
		s.Commit(uint64(i + 1))
	}
	if err := s.Flush(context.Background()); err != nil {
		t.Fatal(err)
	}
	m := s.db.Metrics()
	if n := m.Ingest.Count; n < 1 || m.Total().TablesIngested < 3 {
		t.Errorf("%d bytes went into %d tables in %d ingestions", s.Stats().BatchBytes, m.Total().TablesIngested, n)
	}
	if s.Durable() != rows {
		t.Errorf("Durable = %d; want %d", s.Durable(), rows)
	}
	if err := s.Verify(context.Background()); err != nil {
		t.Error(err)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// Pebble gets only the last version of a row in a run, so only that counts.
func TestBatchBytesAreThoseOfLastVersions(t *testing.T) {
	const rows = 20
	countBytes := func(versions int) uint64 {
		s := start(t, Options{FS: vfs.NewMem(), FlushEvery: time.Hour})
		for i := range versions * rows {
			s.Cell(state.CellID{Key: fmt.Sprint(i % rows)}).Set(testTables[0], "", &item{Text: "the same in each version"}, 0)
			s.Commit(uint64(i + 1))
		}
		if err := s.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		size := s.Stats().BatchBytes
		if err := s.end(); err != nil {
			t.Fatal(err)
		}
		return size
	}
	if once, often := countBytes(1), countBytes(5); once == 0 || often != once {
		t.Errorf("BatchBytes = %d after one version of each row and %d after five; want the same, above 0", once, often)
	}
}

// A run that a crash cut short is removed, and no part of the state.
func TestUnfinishedRunIsRemoved(t *testing.T) {
	fs := vfs.NewMem()
	s := start(t, Options{FS: fs})
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	f, err := fs.Create("state/"+tablePrefix+"0", vfs.WriteCategoryUnspecified)
	if err == nil {
		err = f.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	s = start(t, Options{FS: fs})
	names, err := fs.List("state")
	if err != nil || slices.Contains(names, tablePrefix+"0") {
		t.Errorf("directory after opening holds %v (%v)", names, err)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
