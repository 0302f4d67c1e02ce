package pebblestate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// Scans skip what was deleted at a table's start, but no row that is there again.
func TestScanFindsRowsBelowTheFirst(t *testing.T) {
	s := startInMemory(t, Options{})
	c, table := s.Cell(state.CellID{}), testTables[0]
	wantFirst := func(want string) {
		t.Helper()
		got := ""
		c.Scan(table, "", "", func(row string, _ state.Visitable) bool { got = row; return false })
		if got != want {
			t.Errorf("first row = %q; want %q", got, want)
		}
	}
	for i := 100; i < 200; i++ {
		c.Set(table, fmt.Sprint(i), &item{}, 0)
	}
	savepoint := s.Savepoint()
	c.Delete(table, "100")
	wantFirst("101")
	s.Rollback(savepoint)
	wantFirst("100")
	c.Set(table, "0", &item{}, 0)
	wantFirst("0")
}

// A queue that is too large to load is read from Pebble several rows at a time. Scans see the rows that
// are added and deleted among those, and those that are evicted again.
func TestQueueOnDiskIsReadAhead(t *testing.T) {
	const rows, taken = 20_000, 1000
	o, table, name := Options{FS: vfs.NewMem(), HotBytes: 1 << 20}, testTables[0], func(i int) string { return fmt.Sprintf("%06d", i) }
	s, want := start(t, o), []string(nil)
	for i := range rows {
		s.Cell(state.CellID{}).Set(table, name(2*i), &item{}, 0)
		want = append(want, name(2*i))
	}
	s.Commit(1)
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
	s = start(t, o)
	random := rand.New(rand.NewPCG(1, 2))
	for i := range 2 * taken {
		c := s.Cell(state.CellID{})
		if i == taken {
			if scans := c.(*cell).openTable(table.ID).diskScans; scans > taken/4 {
				t.Errorf("%d scans of Pebble to take %d rows; want at most a quarter", scans, taken)
			}
		}
		if i > taken && i%50 == 0 {
			for j := range 2000 { // pushes the queue's rows out of memory
				s.Cell(state.CellID{Key: "other"}).Set(table, name(j), &item{Text: fmt.Sprintf("%0700d", i)}, 0)
			}
			s.Commit(s.Applied() + 1)
			written(t, s)
			s.Commit(s.Applied() + 1)
			c = s.Cell(state.CellID{})
		}
		var got, keys []string
		c.Scan(table, "", want[0], func(row string, _ state.Visitable) bool { got = append(got, row); return len(got) < 3 })
		c.(*cell).ScanKeys(table, want[0], func(row string) bool { keys = append(keys, row); return len(keys) < 3 })
		if !slices.Equal(got, want[:3]) || !slices.Equal(keys, want[:3]) {
			t.Fatalf("step %d: rows %q, keys %q; want %q", i, got, keys, want[:3])
		}
		for _, at := range []int{random.IntN(40), 0} {
			c.Delete(table, want[at])
			want = slices.Delete(want, at, at+1)
		}
		at := random.IntN(40)
		if added := want[at] + "+"; added < want[at+1] {
			c.Set(table, added, &item{}, 0)
			want = slices.Insert(want, at+1, added)
		}
		s.Commit(s.Applied() + 1)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}
