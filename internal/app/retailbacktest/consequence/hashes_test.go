package consequence

import (
	"slices"
	"testing"

	"anabranch.dev/operators/event"
)

func TestShiftedCountsHaveTheSameTags(t *testing.T) {
	fit := func(tags int64, read ...uint32) []uint32 {
		pool := event.PoolHashes{}
		for _, hash := range read {
			pool.Hashes = event.AppendTagHash(pool.Hashes, hash)
		}
		return listHashes(fitHashes([]event.PoolHashes{pool}, []event.ZoneTags{{Zone: "floor", Tags: tags}}), "")
	}
	for _, tags := range []int64{2, 5} {
		first, second := fit(tags, 1, 2, 3), fit(tags, 3, 1, 2)
		if !slices.Equal(first, second) || int64(len(slices.Compact(first))) != tags {
			t.Errorf("hashes = %v, then %v; want the same %d", first, second, tags)
		}
	}
}
