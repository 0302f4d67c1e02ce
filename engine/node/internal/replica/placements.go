package replica

import (
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// Placements maps shards to groups, as far as this node's replicas and peers know. For each shard
// the highest version wins. The map may lag: a group refuses requests for a shard it doesn't serve.
// Readers take no lock.
type Placements struct {
	dealt  atomic.Pointer[state.Sharding]
	shards atomic.Pointer[[]core.Placement]
	mu     sync.Mutex // held while shards is replaced
}

// NewPlacements returns the placements of a new cluster.
func NewPlacements(sharding state.Sharding, groups int) *Placements {
	p := &Placements{}
	p.DealShards(sharding, groups)
	return p
}

// DealShards puts each shard in its first group. A node learns the sharding when it joins, before it opens a replica.
func (p *Placements) DealShards(sharding state.Sharding, groups int) {
	all := make([]core.Placement, sharding.Shards)
	for s := range all {
		all[s] = core.Placement{Shard: state.Shard(s), Group: sharding.FirstGroup(state.Shard(s), groups)}
	}
	p.dealt.Store(&sharding)
	p.shards.Store(&all)
}

// Sharding returns how keys map to shards, which is final once the node is a member.
func (p *Placements) Sharding() state.Sharding { return *p.dealt.Load() }

// MergeNewer merges the placements that a replica reports.
func (p *Placements) MergeNewer(list []core.Placement) {
	p.mu.Lock()
	defer p.mu.Unlock()
	next := slices.Clone(*p.shards.Load())
	for _, at := range list {
		if int(at.Shard) < len(next) && at.Version > next[at.Shard].Version {
			next[at.Shard] = at
		}
	}
	p.shards.Store(&next)
}

// PlacementOf returns the newest known placement of a shard, which must not be a group's own.
func (p *Placements) PlacementOf(s state.Shard) core.Placement { return (*p.shards.Load())[s] }

// GroupOf returns the group that a shard belongs to now.
func (p *Placements) GroupOf(s state.Shard) int {
	all := *p.shards.Load()
	if int(s) >= len(all) { // a group's own shard
		return int(s) - len(all)
	}
	return all[s].Group
}

// ListMoved returns the shards that have ever moved, for the other nodes.
func (p *Placements) ListMoved() (moved []ShardPlace) {
	for _, at := range *p.shards.Load() {
		if at.Version > 0 {
			moved = append(moved, ShardPlace{uint64(at.Shard), uint64(at.Group), at.Version})
		}
	}
	return moved
}

// MergeMoved merges the placements that another node reports.
func (p *Placements) MergeMoved(moved []ShardPlace, groups int) {
	var list []core.Placement
	for _, m := range moved {
		if m.Group < uint64(groups) {
			list = append(list, core.Placement{Shard: state.Shard(m.Shard), Group: int(m.Group), Version: m.Version})
		}
	}
	p.MergeNewer(list)
}

// ShardPlace is the [core.Placement] of a shard that has left its first group.
type ShardPlace struct {
	Shard   uint64 `v:"shard"`
	Group   uint64 `v:"group"`
	Version uint64 `v:"version"`
}
