package pebblestate

import (
	"context"
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// A shard that comes back to a replica that was restarted has its rows written where
// as many were deleted. Looking for one of them must not pass all that are gone.
func TestFetchPassesNoDeletedRows(t *testing.T) {
	const gone = 2000
	o := Options{FS: vfs.NewMem(), limits: limits{loadRows: 4, loadBytes: 1 << 20, noteRows: 8, smallRows: 4, ingestBytes: 1 << 20, blockBytes: 4 << 10}}
	id, table := state.CellID{Shard: 7, Stage: 1, Key: "orders"}, testTables[0]
	s := start(t, o)
	for i := range gone {
		s.Cell(id).Set(table, fmt.Sprintf("a%06d", i), &item{Number: 1}, 0)
	}
	for i := range 100 {
		s.Cell(id).Set(table, fmt.Sprintf("b%06d", i), &item{Number: 1}, 0)
	}
	s.Commit(1)
	written(t, s)
	for i := range gone {
		s.Cell(id).Delete(table, fmt.Sprintf("a%06d", i))
	}
	s.Commit(2)
	written(t, s)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}

	s = start(t, o)
	c := s.Cell(id)
	for i := range gone {
		if got := c.Get(table, fmt.Sprintf("a%06d", i)); got != nil {
			t.Fatalf("row %d = %v; want none", i, got)
		}
	}
	if n := s.counts.fetches; n < gone {
		t.Fatalf("%d rows were looked for in Pebble; want %d", n, gone)
	}
	stats := s.disk.it.Stats()
	// A few for each: the deletion, what it hides, the next row. Not one for each that is gone.
	if steps := stats.ForwardStepCount[pebble.InternalIterCall]; steps > 10*gone {
		t.Errorf("%d steps to look for %d rows; want at most 10 for each", steps, gone)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

func written(t *testing.T, s *running) {
	t.Helper()
	if err := s.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// New rows of a large table are not looked for in Pebble: neither when most of its rows
// were evicted, nor after a restart and a scrub.
func TestNewRowsAreNotFetched(t *testing.T) {
	const rows = 80_000
	o, table := Options{FS: vfs.NewMem(), HotBytes: 1 << 20}, testTables[0]
	for round := range 2 {
		s := start(t, o)
		if err := s.Scrub(t.Context(), 0); err != nil {
			t.Fatal(err)
		}
		for i := range rows {
			s.Cell(state.CellID{}).Set(table, fmt.Sprint(round*rows+i), &item{}, 0)
			if i%100 == 99 {
				s.Commit(s.Applied() + 1)
			}
		}
		if n := s.Stats(); n.Trims == 0 || n.Fetches > rows/500 {
			t.Errorf("round %d: %d segments evicted, %d of %d new rows fetched; want some and hardly any", round, n.Trims, n.Fetches, rows)
		}
		for i := 0; i < (round+1)*rows; i += 997 {
			if s.Cell(state.CellID{}).Get(table, fmt.Sprint(i)) == nil {
				t.Errorf("round %d: row %d is gone", round, i)
			}
		}
		if err := s.end(); err != nil {
			t.Fatal(err)
		}
	}
}

// A cell of many rows is read in part, and stays right while it is trimmed.
func TestLargeCell(t *testing.T) {
	const rows = 3000
	fs := vfs.NewMem()
	o := Options{FS: fs, HotBytes: 256 << 10}
	s := start(t, o)
	id := state.CellID{Shard: 7, Stage: 1, Key: "all products"}
	large, few := testTables[0], testTables[1]
	for i := range rows {
		s.Cell(id).Set(large, fmt.Sprintf("%06d", i), &item{Number: int64(i)}, 0)
		if i%50 == 49 {
			s.Commit(uint64(i))
		}
	}
	s.Cell(id).Set(few, "a", &item{}, 0)
	s.Commit(rows)
	check := func() {
		t.Helper()
		c := s.Cell(id)
		for _, i := range []int{0, 1, 1499, rows - 1} {
			row := fmt.Sprintf("%06d", i)
			if got, ok := c.Get(large, row).(*item); !ok || got.Number != int64(i) {
				t.Errorf("Get(%s) = %v", row, got)
			}
		}
		if got := c.Get(large, "none"); got != nil {
			t.Errorf("Get(none) = %v", got)
		}
		if got := c.Count(large); got != rows {
			t.Errorf("Count = %d; want %d", got, rows)
		}
		if got := c.Count(few); got != 1 {
			t.Errorf("Count of the small table = %d; want 1", got)
		}
		if got := len(scanned(c, large, "00", "001990", 2000, false)); got != 1010 {
			t.Errorf("Scan visited %d rows; want 1010", got)
		}
	}
	check()
	if err := s.Flush(context.Background()); err != nil {
		t.Fatal(err)
	}
	s.Commit(rows + 1)
	if n := s.Stats(); n.Trims == 0 || n.HotBytes > o.HotBytes {
		t.Errorf("stats after many rows in one cell: %+v; want it trimmed below %d bytes", n, o.HotBytes)
	}
	check()
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, o)
	check()
	s.Commit(rows + 2)
	if n := s.Stats(); n.Partial != 1 || n.Fetches == 0 {
		t.Errorf("stats after reading a large cell: %+v; want a partial load", n)
	}
	s.Cell(id).Delete(large, "001500")
	if got := s.Cell(id).Count(large); got != rows-1 {
		t.Errorf("Count after a deletion = %d; want %d", got, rows-1)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

func TestScannedTableIsLoaded(t *testing.T) {
	const rows = 2000
	o, table := Options{FS: vfs.NewMem()}, testTables[0]
	s := start(t, o)
	for i := range rows {
		s.Cell(state.CellID{}).Set(table, fmt.Sprintf("%04d/", i), &item{Number: int64(i)}, 0)
	}
	s.Commit(1)
	written(t, s)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, o)
	c := s.openCell(state.CellID{})
	for i := range rows {
		found := int64(-1)
		c.openTable(table.ID).scanRows(fmt.Sprintf("%04d", i), fmt.Sprintf("%04d", i), func(_ string, v state.Visitable) bool {
			found = v.(*item).Number
			return true
		})
		if loaded, want := c.openTable(table.ID).allInMemory(), (i+1)*rowsPerScan >= rows; found != int64(i) || loaded != want {
			t.Fatalf("scan %d found %d, table in memory: %v; want %v", i, found, loaded, want)
		}
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// One miss brings back all small tables of a cell, and an expiry that finds nothing due reads none.
func TestEvictedCellIsLoadedOnce(t *testing.T) {
	s, id := startInMemory(t, Options{HotBytes: 256 << 10}), state.CellID{Key: "k"}
	for _, table := range testTables {
		s.Cell(id).Set(table, "a", &item{}, 10)
		s.Cell(id).Set(table, "b", &item{}, 20)
	}
	for s.Commit(1); s.Cell(id).(*cell).tables[0].allInMemory(); s.Commit(s.Applied() + 1) {
		s.Cell(state.CellID{}).Set(testTables[0], fmt.Sprint(s.Applied()), &item{Text: reasons[:8<<10]}, 0)
		written(t, s)
	}
	before := s.counts.loads
	if next := s.Cell(id).Expire(testTables[0], 9, 100); next != 10 || s.counts.loads != before {
		t.Errorf("Expire(9) = %d after %d loads; want 10 after none", next, s.counts.loads-before)
	}
	for _, table := range testTables {
		if s.Cell(id).Get(table, "b") == nil {
			t.Errorf("row of %s is gone", table)
		}
	}
	if n := s.counts.loads - before; n != 1 {
		t.Errorf("%d loads for the tables of one cell; want 1", n)
	}
}

func TestExpiryRarelyWalks(t *testing.T) {
	const rows = 2000
	s, table, walks := startInMemory(t, Options{}), testTables[0], 0
	for i := range rows {
		s.Cell(state.CellID{}).Set(table, fmt.Sprint(i), &item{}, state.Time(i+1))
	}
	s.Commit(1)
	c := s.pinCell(state.CellID{})
	for now := state.Time(1); now < rows; now++ {
		before := c.tables[0].expiries.listed
		if next := c.Expire(table, now, 10); next != now+1 {
			t.Fatalf("Expire(%d) = %d; want %d", now, next, now+1)
		}
		if after := c.tables[0].expiries.listed; after != before && after != nil {
			walks++
		}
	}
	if walks == 0 || walks > 30 {
		t.Errorf("%d walks for %d rows that expire one by one; want 1 to 30", walks, rows)
	}
}

func TestExpiryOfUncountedTable(t *testing.T) {
	const rows = 500
	o, table := Options{FS: vfs.NewMem(), limits: defaultLimits}, testTables[0]
	o.limits.loadRows, o.limits.noteRows = 4, 8
	s := start(t, o)
	for i := range rows {
		s.Cell(state.CellID{}).Set(table, fmt.Sprint(i), &item{}, state.Time(i+1))
	}
	s.Commit(1)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, o)
	for _, now := range []state.Time{300, 400} {
		if next := s.Cell(state.CellID{}).Expire(table, now, rows); next != now+1 {
			t.Errorf("Expire(%d) = %d; want %d", now, next, now+1)
		}
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

// Rows that only scans or expiries read are in use as well.
func TestWalkedTableIsNotEvicted(t *testing.T) {
	o := Options{HotBytes: 256 << 10, limits: defaultLimits}
	o.limits.probationUses = 0
	s, id, table := startInMemory(t, o), state.CellID{Key: "k"}, testTables[0]
	for i := range 20 {
		s.Cell(id).Set(table, fmt.Sprint(i), &item{}, 0)
	}
	for s.Commit(1); s.counts.trims < 100; s.Commit(s.Applied() + 1) {
		s.Cell(state.CellID{}).Set(table, fmt.Sprint(s.Applied()), &item{Text: reasons[:4<<10]}, 0)
		scanned(s.Cell(id), table, "", "", 1, false)
		written(t, s)
	}
	if n := s.counts.loads; n != 0 {
		t.Errorf("%d loads of a table that every entry scans; want none", n)
	}
}
