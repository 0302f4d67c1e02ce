package datadir

import (
	"fmt"
	"strconv"
	"strings"

	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// Whether a cluster reserves shards is decided once, when it is founded, and becomes part of its origin:
// RANDOMr32 has 32. The origin is in node.json, in every hello and invitation, which can't gain a field, and in
// the manifest of a backup. Restores and recoveries keep it, and nodes of different origins refuse each other.
// The first release's command saves a manifest without it; the rows' shards then make the restore fail.
const reservedMark = "r" // the random part has only capitals and digits

// ShardingOf returns the sharding of a cluster by its id or origin.
func ShardingOf(clusterID string, shards int) state.Sharding {
	origin, _, _ := strings.Cut(clusterID, "-")
	_, mark, _ := strings.Cut(origin, reservedMark)
	reserved, _ := strconv.Atoi(mark) // 0 without a mark
	return state.Sharding{Shards: shards, Reserved: reserved}
}

// Sharding is final once the node is formed or restored.
func (id *Identity) Sharding() state.Sharding { return ShardingOf(id.ClusterID, id.Shards) }

// FoundClusterID returns the id of a cluster that is formed at level. Only one without data reserves shards.
func FoundClusterID(c *config.Config, id *Identity, level uint64) string {
	made, reserved := newClusterID(id.ClusterID, level), countReserved(c)
	if id.Snapshot != "" || level < feature.ReservedShards || !c.Plan.HasTogether() || reserved == 0 {
		return made
	}
	return strings.Replace(made, "-", reservedMark+strconv.Itoa(reserved)+"-", 1)
}

// countReserved returns how many shards a new cluster reserves. A dedicated first group needs nothing else to be
// stored: it gets only one other shard if the reserved ones fill its share; see [state.Sharding.FirstGroup].
func countReserved(c *config.Config) int {
	reserved := state.ReserveShards(c.Shards, c.Groups).Reserved
	if !c.DedicatesOrderGroup || c.Groups == 1 {
		return reserved
	}
	share := (c.Shards + c.Groups - 1) / c.Groups
	return max(reserved, min(share, c.Shards-c.Groups))
}

// CheckSharding refuses a cluster whose reserved shards this node could not use as the others do.
func CheckSharding(c *config.Config, clusterID string) error {
	switch s := ShardingOf(clusterID, c.Shards); {
	case s.Reserved > 0 && !c.Plan.HasTogether():
		return fmt.Errorf("%d shards are reserved, but this build's topology %s passes no stages to "+
			"topology.Together, so it can't use reserved shards; run a build with the cluster's original topology",
			s.Reserved, c.Plan.Name)
	case s.Reserved < 0 || c.Groups > s.MaxGroups():
		return fmt.Errorf("%d of %d shards are reserved, which leaves too few shards for %d groups",
			s.Reserved, s.Shards, c.Groups)
	}
	return nil
}
