package feed

import (
	"testing"

	"anabranch.dev/operators"
)

func TestTailIsBoundedAndItsBatchesHaveNoGaps(t *testing.T) {
	ts := &tails{groups: make([]tail, 1)}
	add := func(from, to, bytes uint64) {
		for p := from; p <= to; p++ {
			ts.appendRecords(0, []*operators.Record{{Position: p, Bytes: bytes}})
		}
	}
	want := func(from, first uint64, count int) {
		t.Helper()
		if batch, _ := ts.readRecords(0, from); len(batch) != count || count > 0 && batch[0].Position != first {
			t.Errorf("readRecords(%d) = %d records; want %d from %d", from, len(batch), count, first)
		}
	}
	add(1, 2, 0)
	want(1, 0, 0)
	ts.keepRecords()
	add(3, 5, 0)
	add(9, 2000, 0) // after a snapshot
	want(1, 3, 3)
	want(6, 9, maxBatchRecords)
	add(7, 8, 0) // by a new replica
	want(1, 7, 2)
	add(9, 20, maxTailBytes/3)
	want(1, 19, 1)
	ts.dropRecords()
	want(1, 0, 0)
}
