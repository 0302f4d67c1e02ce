package replica

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

func TestHighestPlacementWins(t *testing.T) {
	p := NewPlacements(state.Sharding{Shards: 4}, 2)
	p.MergeNewer([]core.Placement{{Shard: 0, Group: 1, Version: 3}})
	p.MergeNewer([]core.Placement{{Shard: 0, Group: 0, Version: 2}, {Shard: 9, Version: 1}})
	for s, want := range []int{1, 0, 1, 1, 0, 1} { // the last two are the groups' own
		if got := p.GroupOf(state.Shard(s)); got != want {
			t.Errorf("groupOf(%d) = %d; want %d", s, got, want)
		}
	}
}
