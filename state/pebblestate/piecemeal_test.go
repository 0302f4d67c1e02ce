package pebblestate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// One row of a piecemeal table is read and changed without a walk over the others, which are counted all the same.
func TestPiecemealTableIsNotWalked(t *testing.T) {
	const rows = 5000
	tables := markPiecemeal(tablesOf("one", "a"))
	o, table, id := Options{FS: vfs.NewMem(), Tables: tables}, tables[0], state.CellID{Shard: 7, Stage: testStages[0], Key: "sku"}
	s := start(t, o)
	for i := range rows {
		s.Cell(id).Set(table, fmt.Sprintf("%06d", i), &item{Number: int64(i)}, 0)
	}
	s.Commit(1)
	written(t, s)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}

	s = start(t, o)
	c := s.Cell(id)
	if got, ok := c.Get(table, "004000").(*item); !ok || got.Number != 4000 {
		t.Errorf("row 4000 = %v", got)
	}
	c.Set(table, "004000", &item{Number: 1}, 0)
	if steps := s.disk.it.Stats().ForwardStepCount[pebble.InterfaceCall]; steps > rows/20 {
		t.Errorf("%d steps for one of %d rows", steps, rows)
	}
	if n := c.Count(table); n != rows {
		t.Errorf("Count() = %d; want %d", n, rows)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// A call that needs another table of the key does not pay for large rows, even if they are few.
func TestBulkyRowsAreReadOnlyWhenUsed(t *testing.T) {
	const rows = 40
	tables := markPiecemeal(tablesOf("one", "a", "b"))
	o, bulky, other := Options{FS: vfs.NewMem(), Tables: tables}, tables[0], tables[1]
	id := state.CellID{Shard: 7, Stage: testStages[0], Key: "sku"}
	s := start(t, o)
	for i := range rows {
		s.Cell(id).Set(bulky, fmt.Sprintf("%06d", i), &item{Number: int64(i), Text: strings.Repeat("x", 1000)}, 0)
	}
	s.Cell(id).Set(other, "", &item{Number: 1}, 0)
	s.Commit(1)
	written(t, s)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}

	s = start(t, o)
	c := s.Cell(id)
	if c.Get(other, "") == nil {
		t.Error("the other table's row is missing")
	}
	if steps := s.disk.it.Stats().ForwardStepCount[pebble.InterfaceCall]; steps > 2 {
		t.Errorf("%d steps for one row of another table; want at most 2", steps)
	}
	if got, ok := c.Get(bulky, "000030").(*item); !ok || got.Number != 30 || c.Count(bulky) != rows {
		t.Errorf("row 30 = %.40v of %d; want it among %d", got, c.Count(bulky), rows)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
