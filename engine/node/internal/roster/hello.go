package roster

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/feature"
)

// Hello is a node's description of itself, sent both as a probe and as its answer. It is
// encoded at the first feature level unless the other node is known to understand more, so
// a later field may be missing from any one hello.
type Hello struct {
	Node      string           `v:"node"`
	Instance  string           `v:"instance"` // of the process, made when it starts
	Peer      string           `v:"peer"`     // where it can be reached; empty if it does not know
	HTTP      string           `v:"http"`
	Version   string           `v:"version"`
	Wall      int64            `v:"wall"` // its clock, microseconds since 1970
	Settings  Settings         `v:"settings"`
	Stage     string           `v:"stage"`
	ClusterID string           `v:"cluster_id"`
	Members   []datadir.Member `v:"members"`
	Replicas  []ReplicaReport  `v:"replicas"`
	Changes   uint64           `v:"changes"` // version of the member list
	Gone      []string         `v:"gone"`    // ids of removed members
	// Incarnation and Snapshot are the lineage of its data.
	Incarnation uint64 `v:"incarnation"`
	Snapshot    string `v:"snapshot"`
	Knows       uint64 `v:"knows"` // the highest feature level that its build knows
	Level       uint64 `v:"level"` // feature level that the cluster was formed at, 0 if that is not known

	Holding *Holding `v:"holding" since:"feature.ReplicaLayout"`
}

// Holding is what nodes tell each other so that none needs every group.
type Holding struct {
	Zone     string               `v:"zone"`
	Factor   int64                `v:"factor"` // of its configuration
	Layout   *layout.Layout       `v:"layout"`
	Unseeded uint64               `v:"unseeded"` // as in node.json
	Moved    []replica.ShardPlace `v:"moved"`

	Silences []layout.Silence `v:"silences" since:"feature.Healing" rare:"true"` // the members that do not answer it
	// SpareBytes is what the node can take before its disk alarm. It is negative if that is nothing, and 0 if it is not known.
	SpareBytes int64 `v:"spare_bytes" since:"feature.Healing" rare:"true"`
}

// Layout returns the layout that the node knows, or nil.
func (h *Hello) Layout() *layout.Layout {
	if h.Holding == nil {
		return nil
	}
	return h.Holding.Layout
}

// ReplicaOf returns what the node says of its replica of a group, or nil.
func (h *Hello) ReplicaOf(group int) *ReplicaReport {
	for i := range h.Replicas {
		if h.Replicas[i].Group == uint64(group) {
			return &h.Replicas[i]
		}
	}
	return nil
}

// HasFullVoter reports whether the node's replica of a group runs and votes on a full disk. That has no field of its
// own, so that it can be told at every feature level. An older build says the same of a replica that has failed.
func (h *Hello) HasFullVoter(group int) bool {
	r := h.ReplicaOf(group)
	return r != nil && r.Votes && !r.Healthy && h.Knows >= feature.Healing
}

// LevelInForce returns the highest feature level in force that the node reports.
func (h *Hello) LevelInForce() uint64 {
	level := max(core.FirstLevel, h.Level)
	for i := range h.Replicas {
		level = max(level, h.Replicas[i].Level)
	}
	return level
}

// ReplicaReport is a node's description of one of its replicas.
type ReplicaReport struct {
	Group   uint64 `v:"group"`
	Replica string `v:"replica"`
	Leader  string `v:"leader"`  // replica that leads, as far as known there
	Serves  bool   `v:"serves"`  // it leads, and decides
	Healthy bool   `v:"healthy"` // it runs, nothing is wrong with it, and its disk is not full
	Votes   bool   `v:"votes"`
	Damaged string `v:"damaged"` // why its files are not used
	Applied uint64 `v:"applied"`
	Commit  uint64 `v:"commit"`
	// FirstRead is set if it leads and has read the first topics, which hold the reference data for the others.
	FirstRead bool `v:"first_read"`
	// Members are the replicas of the group as of Index.
	Members []string `v:"members"`
	Index   uint64   `v:"index"`
	// Level is the feature level in force.
	Level uint64 `v:"level"`
	// Bytes is the replica's size on disk, or 0 if that is not known.
	Bytes int64 `v:"bytes" since:"feature.Healing" rare:"true"`
}

// LastGeneration returns the highest generation of a node among the group's members, or 0.
func (r *ReplicaReport) LastGeneration(node string) (last uint64) {
	for _, replica := range r.Members {
		if peer.NodeOf(replica) == node {
			last = max(last, datadir.GenerationOf(replica))
		}
	}
	return last
}
