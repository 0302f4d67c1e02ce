package state

import "github.com/cespare/xxhash/v2"

// Sharding says how a cluster divides keys among its shards. It never changes under stored rows.
type Sharding struct {
	Shards int // without the groups' own
	// Reserved shards, the first ones, hold the keys of the stages that decide together and no others.
	// They stay in the first group. Without any, all keys are hashed over all shards.
	Reserved int
}

// ReserveShards returns the sharding of a new cluster whose plan has stages that decide together:
// an eighth of the shards is theirs, or fewer if a group would be left without another shard.
func ReserveShards(shards, groups int) Sharding {
	return Sharding{Shards: shards, Reserved: min(max(shards/8, 1), shards-groups)}
}

// ShardOf returns the shard of a key of a stage or topic, which is among those that decide together or not.
func (s Sharding) ShardOf(key string, together bool) Shard {
	first, count := s.Range(together)
	return first + Shard(xxhash.Sum64String(key)%uint64(count))
}

// Range returns the shards that [Sharding.ShardOf] chooses from.
func (s Sharding) Range(together bool) (first Shard, count int) {
	if together && s.Reserved > 0 {
		return 0, s.Reserved
	}
	return Shard(s.Reserved), s.Shards - s.Reserved
}

// IsReserved reports whether a shard must stay in the first group.
func (s Sharding) IsReserved(shard Shard) bool { return int(shard) < s.Reserved }

// MaxGroups is the largest number of groups of which each gets a shard that is not reserved.
func (s Sharding) MaxGroups() int { return s.Shards - s.Reserved }

// FirstGroup returns the group of a shard that has never moved. Groups get equal runs of shards. If the
// reserved ones fill a run, the first group has those and one more, and the others share the rest. So any
// stage that is not together has keys in every group, by which an import moves their replay clocks.
// A group's own shard, which is numbered after all others, is in that group.
func (s Sharding) FirstGroup(shard Shard, groups int) int {
	switch n := int(shard); {
	case n >= s.Shards:
		return n - s.Shards
	case n <= s.Reserved:
		return 0
	case s.Reserved*groups < s.Shards:
		return n * groups / s.Shards
	default:
		return 1 + (n-s.Reserved-1)*(groups-1)/(s.Shards-s.Reserved-1)
	}
}
