package datadir

import (
	"slices"
	"testing"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/state"
)

func TestDedicatedOrderGroup(t *testing.T) {
	for _, tt := range []struct {
		shards, groups int
		dedicated      bool
		want           []int // shards that are not reserved, by group
	}{
		{256, 4, false, []int{32, 64, 64, 64}},
		{256, 1, true, []int{224}},
		{256, 2, true, []int{1, 127}},
		{256, 3, true, []int{1, 85, 84}},
		{256, 4, true, []int{1, 64, 64, 63}},
		{256, 9, true, []int{1, 28, 28, 28, 28, 28, 28, 28, 27}},
		{5, 4, true, []int{1, 1, 1, 1}},
	} {
		c := &config.Config{Shards: tt.shards, Groups: tt.groups, DedicatesOrderGroup: tt.dedicated}
		s, got := state.Sharding{Shards: tt.shards, Reserved: countReserved(c)}, make([]int, tt.groups)
		for shard := s.Reserved; shard < s.Shards; shard++ {
			got[s.FirstGroup(state.Shard(shard), tt.groups)]++
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%+v: the groups have %v other shards", tt, got)
		}
	}
}
