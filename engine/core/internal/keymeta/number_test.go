package keymeta

import (
	"fmt"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
)

const start = 1000 * state.Day

func openMeta() *Meta {
	id := state.CellID{Shard: 2, Key: "own"}
	store := memstate.New([]*state.Table{TabCell, TabLegacy, TabNumber, TabNumberList}, codec.New())
	return &Meta{ID: id, Cell: store.Cell(id)}
}

// Numbers go on when a key moves from a row of its own into the list, and when the list is full.
func TestNumbersOfManyKeys(t *testing.T) {
	m := openMeta()
	for round := range uint64(3) {
		for k := range maxListedNumbers + 4 {
			if got := m.NextForeignNumber("a", fmt.Sprint("k", k), round > 0, start); got != round+1 {
				t.Errorf("number of key %d = %d; want %d", k, got, round+1)
			}
		}
	}
	if got := m.Cell.Count(TabNumber); got != 4 {
		t.Errorf("rows of their own = %d; want 4", got)
	}
	if got := m.NextForeignNumber("a", "k0", true, start+numberLifetime+state.Day); got != 1 {
		t.Errorf("number after its lifetime = %d; want 1", got)
	}
}
