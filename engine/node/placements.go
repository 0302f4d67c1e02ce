package node

import (
	"slices"
	"sync"
	"sync/atomic"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// placements maps shards to groups, as far as this node's replicas and peers know. For each shard
// the highest version wins. The map may lag: a group refuses requests for a shard it doesn't serve.
// Readers take no lock.
type placements struct {
	dealt  atomic.Pointer[state.Sharding]
	shards atomic.Pointer[[]core.Placement]
	mu     sync.Mutex // held while shards is replaced
}

// newPlacements returns the placements of a new cluster.
func newPlacements(sharding state.Sharding, groups int) *placements {
	p := &placements{}
	p.dealShards(sharding, groups)
	return p
}

// dealShards puts each shard in its first group. A node learns the sharding when it joins, before it opens a replica.
func (p *placements) dealShards(sharding state.Sharding, groups int) {
	all := make([]core.Placement, sharding.Shards)
	for s := range all {
		all[s] = core.Placement{Shard: state.Shard(s), Group: sharding.FirstGroup(state.Shard(s), groups)}
	}
	p.dealt.Store(&sharding)
	p.shards.Store(&all)
}

func (p *placements) sharding() state.Sharding { return *p.dealt.Load() }

// mergeNewer merges the placements that a replica reports.
func (p *placements) mergeNewer(list []core.Placement) {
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

func (p *placements) placementOf(s state.Shard) core.Placement { return (*p.shards.Load())[s] }

// groupOf returns the group that a shard belongs to now.
func (p *placements) groupOf(s state.Shard) int {
	all := *p.shards.Load()
	if int(s) >= len(all) { // a group's own shard
		return int(s) - len(all)
	}
	return all[s].Group
}

// listMoved returns the shards that have ever moved, for the other nodes.
func (p *placements) listMoved() (moved []shardPlace) {
	for _, at := range *p.shards.Load() {
		if at.Version > 0 {
			moved = append(moved, shardPlace{uint64(at.Shard), uint64(at.Group), at.Version})
		}
	}
	return moved
}

// mergeMoved merges the placements that another node reports.
func (p *placements) mergeMoved(moved []shardPlace, groups int) {
	var list []core.Placement
	for _, m := range moved {
		if m.Group < uint64(groups) {
			list = append(list, core.Placement{Shard: state.Shard(m.Shard), Group: int(m.Group), Version: m.Version})
		}
	}
	p.mergeNewer(list)
}
