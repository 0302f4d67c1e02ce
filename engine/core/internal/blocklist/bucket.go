package blocklist

import (
	"encoding/binary"

	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// A bucket is a list that holds the items of one span of time. Its name is the [packing.NumberKey] of
// its number, so the buckets of a table sort by time.

// FindFirstDue sets first to the due time of the first bucket from a number on, or to 0 if there is none.
// A result would have to be allocated, because the scan's function writes it.
func FindFirstDue(cell state.Cell, table *state.Table, from uint64, first *state.Time) {
	*first = 0
	cell.Scan(table, "", packing.NumberKey(from), func(_ string, open state.Visitable) bool {
		*first = open.(*Block).First
		return false
	})
}

// ListBuckets returns the numbers of the buckets from a number on that have an item due by a time.
func ListBuckets(cell state.Cell, table *state.Table, from uint64, until state.Time) (buckets []uint64) {
	cell.Scan(table, "", packing.NumberKey(from), func(row string, v state.Visitable) bool {
		first := v.(*Block).First // 0 in a sealed block
		if first != 0 && first <= until {
			buckets = append(buckets, BucketOfRow(row))
		}
		return first <= until
	})
	return buckets
}

// BucketOfRow returns the number of the bucket that a block, open or sealed, belongs to.
func BucketOfRow(row string) uint64 { return binary.BigEndian.Uint64([]byte(row)) }
