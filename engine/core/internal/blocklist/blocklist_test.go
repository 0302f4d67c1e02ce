package blocklist

import (
	"bytes"
	"slices"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/state/packing"
)

var table = NewTable("stage", "lists")

func newStore() (*memstate.Store, state.Cell) {
	store := memstate.New([]*state.Table{table}, codec.New())
	return store, store.Cell(state.CellID{})
}

// appendLetters appends 400 of each letter, so that two make a sealed block.
func appendLetters(l List, letters string) {
	for i := range len(letters) {
		l.Append(bytes.Repeat([]byte{letters[i]}, 400), 0, 0)
	}
}

func listBlocks(l List) (blocks []string) {
	l.Visit(func(_ string, items []byte) { blocks = append(blocks, string(slices.Compact(slices.Clone(items)))) })
	return blocks
}

func TestFullBlocksAreSealed(t *testing.T) {
	_, cell := newStore()
	l := New(cell, table, "")
	appendLetters(l, "abcde")
	if got, want := listBlocks(l), []string{"ab", "cd", "e"}; !slices.Equal(got, want) || cell.Get(table, packing.NumberKey(800)) == nil {
		t.Errorf("blocks = %q; want %q, the second at offset 800", got, want)
	}
	l.Take(func([]byte) {})
	if rows := cell.Count(table); rows != 0 {
		t.Errorf("rows after Take = %d; want 0", rows)
	}
}

func TestAppendingRollsBack(t *testing.T) {
	store, cell := newStore()
	l := New(cell, table, "")
	appendLetters(l, "a")
	savepoint := store.Savepoint()
	appendLetters(l, "bc")
	store.Rollback(savepoint)
	appendLetters(l, "d")
	if got, want := listBlocks(l), []string{"ad", ""}; !slices.Equal(got, want) {
		t.Errorf("blocks = %q; want %q", got, want)
	}
}

func TestTakeLastLeavesNoGap(t *testing.T) {
	_, cell := newStore()
	l := New(cell, table, "")
	appendLetters(l, "abcde")
	var taken []byte
	more := l.TakeLast(1000, func(items []byte) { taken = append(taken, items...) })
	if got := string(slices.Compact(taken)); got != "cde" || !more {
		t.Errorf("TakeLast(1000) takes %q, more = %t; want cde, true", got, more)
	}
	appendLetters(l, "fg")
	if got, want := listBlocks(l), []string{"ab", "fg", ""}; !slices.Equal(got, want) {
		t.Errorf("blocks = %q; want %q", got, want)
	}
}
