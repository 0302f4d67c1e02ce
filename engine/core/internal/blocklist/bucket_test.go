package blocklist

import (
	"slices"
	"testing"

	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

func TestBucketsAreFoundPastSealedBlocks(t *testing.T) {
	_, cell := newStore()
	for _, bucket := range []uint64{1, 3, 4} {
		New(cell, table, packing.NumberKey(bucket)).Append(make([]byte, sealBytes), state.Time(10*bucket), 0)
	}
	first := state.Time(1)
	for from, want := range []state.Time{10, 10, 30, 30, 40, 0} {
		if FindFirstDue(cell, table, uint64(from), &first); first != want {
			t.Errorf("FindFirstDue(%d) = %d; want %d", from, first, want)
		}
	}
	if got, want := ListBuckets(cell, table, 0, 39), []uint64{1, 3}; !slices.Equal(got, want) {
		t.Errorf("ListBuckets(0, 39) = %d; want %d", got, want)
	}
}
