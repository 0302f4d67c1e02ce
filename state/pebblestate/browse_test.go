package pebblestate

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// describeCell reads a cell in every way that an operator can.
func describeCell(c state.Cell) (text string) {
	for _, t := range testTables[:2] {
		text += fmt.Sprint(c.Count(t), c.Get(t, ""), c.Get(t, "1"), c.Get(t, "17"), c.Get(t, "none"))
		for _, bounds := range [][2]string{{"", ""}, {"1", ""}, {"1", "15"}, {"1", "2"}, {"", "77"}} {
			c.Scan(t, bounds[0], bounds[1], func(row string, value state.Visitable) bool {
				text += fmt.Sprint(row, value.(*item).Number, " ")
				return row != "88"
			})
		}
	}
	return text
}

// nearbyStore is a [Remote] whose ranges have a size of its own.
type nearbyStore struct {
	state.Browser
	rangeBytes int
}

func (n nearbyStore) FetchRange(from []byte, _ int) ([]byte, bool, error) {
	return n.Browser.(RangeReader).ReadRange(from, n.rangeBytes, func() {})
}

// The sizes of the cells lie on both sides of each chunk's.
func TestBrowserEqualsStore(t *testing.T) {
	s, random := start(t, Options{FS: vfs.NewMem()}), rand.New(rand.NewPCG(1, 2))
	want := map[string]string{}
	for n, rows := range []int{1, 3, cellChunkRows, cellChunkRows + 1, 100, scanChunkRows, 2, scanChunkRows + 1, 700, 5} {
		for _, id := range []state.CellID{{Shard: 7, Stage: 2}, {Shard: 8, Stage: 1}, {Shard: 7, Stage: 1}} {
			id.Key = strings.Repeat("k", n+1)
			for row := range rows {
				s.Cell(id).Set(testTables[random.IntN(2)], fmt.Sprint(row), &item{Number: random.Int64N(100)}, 0)
			}
			want[id.Key] = describeCell(s.Cell(id))
		}
	}
	s.Commit(3)
	for _, rangeBytes := range []int{-1, 0, 1, 700, scanRangeBytes} { // the first is fresh, and the last three are remote
		b, err := s.Browse(t.Context(), rangeBytes < 0)
		if err != nil {
			t.Fatal(err)
		}
		if rangeBytes > 0 {
			b = BrowseRemote(nearbyStore{b, rangeBytes}, s.opts.Codec, new(RangeCache))
		}
		var keys []string
		b.Cells(7, 1, "", func(key string, c state.Cell) bool {
			keys = append(keys, key)
			if scanned, sought := describeCell(c), describeCell(b.Cell(state.CellID{Shard: 7, Stage: 1, Key: key})); scanned != want[key] || sought != want[key] {
				t.Errorf("cell %s = %s in a scan, %s by itself; want %s", key, scanned, sought, want[key])
			}
			return true
		})
		if err := b.Close(); err != nil || b.Index() != 3 || !slices.Equal(keys, slices.Sorted(maps.Keys(want))) {
			t.Errorf("browser %d has %v at %d, and closes with %v; want all keys at 3", rangeBytes, keys, b.Index(), err)
		}
	}
}
