package pebblestate

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
)

// TestLongHistories compares a store with the model over histories that are long enough for
// rows to pass through slots, the log and Pebble many times, in tables of hundreds of rows.
func TestLongHistories(t *testing.T) {
	for range 12 {
		seed := rand.Uint64()
		t.Run(fmt.Sprint(seed), func(t *testing.T) { compareHistory(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func pick[T any](rng *rand.Rand, of ...T) T { return of[rng.IntN(len(of))] }

func compareHistory(t *testing.T, rng *rand.Rand) {
	o := Options{FS: vfs.NewMem(), Codec: codec.New(), HotBytes: pick[int64](rng, 2<<10, 16<<10, 64<<10, 256<<10, 4<<20), limits: defaultLimits}
	o.limits.loadRows, o.limits.noteRows, o.limits.smallRows = pick(rng, 4, 512), pick(rng, 8, 1000), pick(rng, 2, 32)
	o.limits.deferredRows, o.limits.probationUses = pick(rng, 3, 1000), pick(rng, 0, 10, 1000)
	o.limits.lostHashBits = pick[uint64](rng, 0, 0, 1<<58-1)
	o.limits.listedRows = pick(rng, 0, 2, 16)
	cells, rows := pick(rng, 1, 4, 40), pick(rng, 3, 20, 400)
	s, model := start(t, o), memstate.New(testTables, o.Codec)
	for index := uint64(1); index <= 300; index++ {
		seed := rng.Uint64()
		got, want := applyRandomCalls(s, seed, cells, rows), applyRandomCalls(model, seed, cells, rows)
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("entry %d read %v; want %v", index, got, want)
		}
		s.Commit(index)
		model.Commit(index)
		checkAccounts(t, s.Store)
		switch n := rng.IntN(150); {
		case n == 0:
			if err := s.end(); err != nil {
				t.Fatal(err)
			}
			s = start(t, o)
		case n == 1:
			if err := s.Scrub(t.Context(), 0); err != nil {
				t.Fatal(err)
			}
		case n < 3:
			written(t, s)
		case n < 25:
			if err := s.runAtBarrier(t.Context(), func() error { return nil }, nil); err != nil {
				t.Fatal(err)
			}
		}
	}
	if got, want := viewDump(t, s.Store), dump(t, model.View()); got != want {
		t.Errorf("state is\n%s\nwant\n%s", got, want)
	}
	if err := cmp.Or(s.Verify(t.Context()), s.end()); err != nil {
		t.Fatal(err)
	}
}

// applyRandomCalls returns all that it has read.
func applyRandomCalls(s state.Store, seed uint64, cells, rows int) (read []any) {
	rng := rand.New(rand.NewPCG(seed, 0))
	row := func() string {
		n := rng.IntN(rows)
		return fmt.Sprint(n/2) + strings.Repeat("-", n/2%5*6) + strings.Repeat("\x00", n%2)
	}
	savepoint := s.Savepoint()
	for range rng.IntN(12) {
		c, table := s.Cell(state.CellID{Shard: 7, Key: fmt.Sprint(rng.IntN(cells))}), pick(rng, testTables[:2]...)
		switch n := rng.IntN(40); {
		case n < 12:
			for range pick(rng, 1, 1, 1, 1+rows/10) {
				c.Set(table, row(), &item{Number: rng.Int64()}, state.Time(rng.IntN(100)))
			}
		case n < 19:
			c.Delete(table, row())
		case n < 27:
			read = append(read, c.Get(table, row()))
		case n < 33:
			left := pick(rng, 1, 3, rows)
			c.Scan(table, pick(rng, "", "", "1"), pick(rng, "", row()), func(key string, value state.Visitable) bool {
				if read = append(read, key, value); left%16 == 3 {
					read = append(read, c.Get(table, row()))
				}
				left--
				return left > 0
			})
		case n < 34:
			read = append(read, c.Count(table))
		case n < 36:
			read = append(read, c.Expire(table, state.Time(rng.IntN(120)), pick(rng, 1, 2, 5, rows)))
		case n < 37:
			s.Cells(7, 0, func(key string, _ state.Cell) bool { read = append(read, key); return true })
		case n < 38:
			savepoint = s.Savepoint()
		default:
			s.Rollback(savepoint)
		}
	}
	return read
}

// checkAccounts checks that all that is decoded is counted, and can be evicted.
func checkAccounts(t *testing.T, s *Store) {
	var decoded, deferred int64
	for _, shard := range testShards {
		for c := range s.cells.inShard(shard) {
			if decoded += cellBytes + int64(len(c.id.Key)); !c.queued && c.slots == 0 {
				t.Fatalf("cell %q is never closed", c.id.Key)
			}
			for _, tb := range c.tables {
				if decoded += tableBytes; tb.order != nil {
					decoded += tb.order.memoryBytes()
				}
				if l := tb.expiries.listed; l != nil {
					decoded += l.bytes
				}
				for _, sl := range tb.slots.list {
					if decoded += slotBytes + int64(sl.size); sl.deferred != 0 {
						deferred += int64(sl.size)
					} else if !sl.queued {
						t.Fatalf("row %q is never evicted", sl.row)
					}
				}
			}
		}
	}
	for _, q := range []residentQueue{s.probation, s.protected} {
		for _, chunk := range q.chunks {
			for _, r := range chunk {
				if r.slot != nil && r.slot.tb == nil {
					decoded += slotBytes
				}
			}
		}
	}
	if s.decodedBytes != decoded || s.deferredBytes != deferred {
		t.Fatalf("%d bytes are counted, %d as deferred; want %d and %d", s.decodedBytes, s.deferredBytes, decoded, deferred)
	}
}
