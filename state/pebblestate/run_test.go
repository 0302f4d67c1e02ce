package pebblestate

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// settle returns when the writer has served all markers.
func (r *running) settle() {
	done := make(chan struct{})
	r.Digests(func(uint64, []state.ShardDigest) { close(done) })
	<-done
}

// What comes and goes between two runs is never written, what Pebble has and
// goes is deleted there, whatever happened in between; and neither stays in
// memory.
func TestComeAndGo(t *testing.T) {
	for name, ingested := range map[string]int{"inserted": 1 << 20, "ingested": 1} {
		t.Run(name, func(t *testing.T) {
			few := defaultLimits
			few.ingestBytes = ingested
			o := Options{FS: vfs.NewMem(), FlushEvery: time.Hour, limits: few}
			s := start(t, o)
			id := state.CellID{Shard: 7, Stage: testStages[0], Key: "k"}
			index := uint64(0)
			commit := func() {
				index++
				s.Commit(index)
				s.settle()
			}
			set := func(row string) { s.Cell(id).Set(testTables[0], row, &item{Text: row}, 0); commit() }
			remove := func(row string) { s.Cell(id).Delete(testTables[0], row); commit() }
			flush := func() uint64 {
				if err := s.Flush(context.Background()); err != nil {
					t.Fatal(err)
				}
				return s.Stats().Rows
			}
			set("brief")
			remove("brief")
			if n := flush(); n != 0 {
				t.Errorf("%d rows were written for one that came and went", n)
			}
			set("kept")
			set("gone")
			if n := flush(); n != 2 {
				t.Errorf("%d rows were written; want 2", n)
			}
			remove("gone")
			set("gone")
			remove("gone")
			if n := flush(); n != 3 {
				t.Errorf("%d rows were written; want 3", n)
			}
			commit()
			if n := s.pinCell(id).slots; n > 1 {
				t.Errorf("%d slots are in memory for one row", n)
			}
			if err := s.end(); err != nil {
				t.Fatal(err)
			}
			s = start(t, o)
			if got := scanned(s.Cell(id), testTables[0], "", "", 10, false); len(got) != 1 || !strings.Contains(got[0], "kept") {
				t.Errorf("rows after reopening: %v; want the one that was kept", got)
			}
			if err := s.end(); err != nil {
				t.Fatal(err)
			}
		})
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

func TestBloomFilter(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	k := bloomFilter{limit: 1 << 20}
	const n = 200_000
	hashes := make([]uint64, n)
	for i := range hashes {
		hashes[i] = rng.Uint64()
	}
	slices.Sort(hashes) // as the index adds them
	for _, h := range hashes {
		k.add(h)
	}
	rng = rand.New(rand.NewPCG(1, 2))
	for i := range n {
		if h := rng.Uint64(); !k.has(h) {
			t.Fatalf("hash %d was added and is not known", i)
		}
	}
	wrong := 0
	for range n {
		if k.has(rng.Uint64()) {
			wrong++
		}
	}
	if wrong > n/200 {
		t.Errorf("%d of %d hashes that were never added may be known", wrong, n)
	}
	full := bloomFilter{limit: 1}
	for range n {
		full.add(rng.Uint64())
	}
	if len(full.parts) != 1 {
		t.Errorf("a set with no room to grow has %d parts", len(full.parts))
	}
}

// A row that was deleted, stored and deleted again stays deleted, also for whom the kept
// iterator shows it as it was before.
func TestDeletedTwice(t *testing.T) {
	o, id, table, row := Options{FS: vfs.NewMem(), FlushEvery: time.Hour}, state.CellID{Key: "k"}, testTables[0], "row00700"
	s := start(t, o)
	for i := range 2000 { // more than are loaded at once
		s.Cell(id).Set(table, fmt.Sprintf("row%05d", i), &item{Number: 1}, 0)
	}
	s.Commit(1)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, o)
	s.Cell(id).Delete(table, row)
	s.Commit(2)
	v, err := s.View(t.Context()) // has all written
	if err != nil {
		t.Fatal(err)
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	s.Cell(id).Set(table, row, &item{Number: 2}, 0)
	s.Commit(3)
	s.Cell(id).Delete(table, row)
	s.Commit(4)
	s.settle()
	s.Cell(id).Set(table, "other", &item{}, 0)
	s.Commit(5)
	if got := s.Cell(id).Get(table, row); got != nil {
		t.Errorf("deleted row is back: %v", got)
	}
	s.Commit(6)
	s.Cell(id).Set(table, row, &item{Number: 3}, 0)
	s.Commit(7)
	written(t, s)
	if err := s.Verify(t.Context()); err != nil {
		t.Error(err)
	}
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
