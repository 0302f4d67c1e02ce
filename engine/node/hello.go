package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/layout"
	"anabranch.dev/engine/peer"
)

// hello is a node's description of itself, sent both as a probe and as its answer. It is
// encoded at the first feature level unless the other node is known to understand more, so
// a later field may be missing from any one hello.
type hello struct {
	Node      string        `v:"node"`
	Instance  string        `v:"instance"` // of the process, made when it starts
	Peer      string        `v:"peer"`     // where it can be reached; empty if it does not know
	HTTP      string        `v:"http"`
	Version   string        `v:"version"`
	Wall      int64         `v:"wall"` // its clock, microseconds since 1970
	Settings  settings      `v:"settings"`
	Stage     string        `v:"stage"`
	ClusterID string        `v:"cluster_id"`
	Members   []member      `v:"members"`
	Replicas  []replicaView `v:"replicas"`
	Changes   uint64        `v:"changes"` // version of the member list
	Gone      []string      `v:"gone"`    // ids of removed members
	// Incarnation and Snapshot are the lineage of its data.
	Incarnation uint64 `v:"incarnation"`
	Snapshot    string `v:"snapshot"`
	Knows       uint64 `v:"knows"` // the highest feature level that its build knows
	Level       uint64 `v:"level"` // feature level that the cluster was formed at, 0 if that is not known

	Holding *holding `v:"holding" since:"feature.ReplicaLayout"`
}

// holding is what nodes tell each other so that none needs every group.
type holding struct {
	Zone     string         `v:"zone"`
	Factor   int64          `v:"factor"` // of its configuration
	Layout   *layout.Layout `v:"layout"`
	Unseeded uint64         `v:"unseeded"` // as in node.json
	Moved    []shardPlace   `v:"moved"`
}

// shardPlace is the [core.Placement] of a shard that has left its first group.
type shardPlace struct {
	Shard   uint64 `v:"shard"`
	Group   uint64 `v:"group"`
	Version uint64 `v:"version"`
}

// layout returns the layout that the node knows, or nil.
func (h *hello) layout() *layout.Layout {
	if h.Holding == nil {
		return nil
	}
	return h.Holding.Layout
}

func (h *hello) replicaOf(group int) *replicaView {
	for i := range h.Replicas {
		if h.Replicas[i].Group == uint64(group) {
			return &h.Replicas[i]
		}
	}
	return nil
}

// levelInForce returns the highest feature level in force that the node reports.
func (h *hello) levelInForce() uint64 {
	level := max(core.FirstLevel, h.Level)
	for i := range h.Replicas {
		level = max(level, h.Replicas[i].Level)
	}
	return level
}

// replicaView is a node's description of one of its replicas.
type replicaView struct {
	Group   uint64 `v:"group"`
	Replica string `v:"replica"`
	Leader  string `v:"leader"`  // replica that leads, as far as known there
	Serves  bool   `v:"serves"`  // it leads, and decides
	Healthy bool   `v:"healthy"` // it runs, and nothing is wrong with it
	Votes   bool   `v:"votes"`
	Damaged string `v:"damaged"` // why its files are not used
	Applied uint64 `v:"applied"`
	Commit  uint64 `v:"commit"`
	// FirstRead is set if it leads and has read the first topics; see [inputs].
	FirstRead bool `v:"first_read"`
	// Members are the replicas of the group as of Index.
	Members []string `v:"members"`
	Index   uint64   `v:"index"`
	// Level is the feature level in force.
	Level uint64 `v:"level"`
}

// lastGeneration returns the highest generation of a node among the group's members, or 0.
func (r *replicaView) lastGeneration(node string) (last uint64) {
	for _, replica := range r.Members {
		if peer.NodeOf(replica) == node {
			last = max(last, generationOf(replica))
		}
	}
	return last
}

// settings are what all nodes of a cluster must agree on.
type settings struct {
	Cluster     string   `v:"cluster"`
	Topology    string   `v:"topology"`
	Shards      int64    `v:"shards"`
	Groups      int64    `v:"groups"`
	Clock       string   `v:"clock"`
	Durability  string   `v:"durability"`
	Delivery    string   `v:"delivery"`
	OnGap       string   `v:"on_gap"`
	Lateness    int64    `v:"lateness"` // microseconds
	Fingerprint string   `v:"fingerprint"`
	Topics      []string `v:"topics"` // alias=name, sorted
}

func settingsOf(cfg *Config) settings {
	s := settings{
		Cluster: cfg.Cluster, Topology: cfg.Plan.Name, Shards: int64(cfg.Shards), Groups: int64(cfg.Groups),
		Clock: cfg.Clock, Durability: cfg.Durability, Delivery: cfg.Delivery, OnGap: cfg.OnGap,
		Lateness: cfg.Lateness.Microseconds(), Fingerprint: cfg.Fingerprint,
	}
	if cfg.PhoneRegion != "" {
		// The region changes pseudonyms, as the key does, and a hello can't gain a field for
		// it.
		s.Fingerprint += " with phone region " + cfg.PhoneRegion
	}
	for _, t := range cfg.Plan.Topics {
		// A node of an older build does not know an optional topic, and must still fit.
		if name := cfg.Topics[t.Alias]; !t.Optional || name != cfg.Plan.Name+"."+t.Alias {
			s.Topics = append(s.Topics, t.Alias+"="+name)
		}
		if start := cfg.Starts[t.Alias]; start != "" {
			s.Topics = append(s.Topics, "start."+t.Alias+"="+start)
		}
	}
	slices.Sort(s.Topics)
	return s
}

// listDifferences describes each setting in which another node differs. The feature level is
// not a setting, because nodes are upgraded one by one.
func (s *settings) listDifferences(other *settings) (differs []string) {
	check := func(what string, ours, theirs any) {
		if ours != theirs {
			differs = append(differs, fmt.Sprintf("%s is %v, not %v", what, theirs, ours))
		}
	}
	check("cluster", s.Cluster, other.Cluster)
	check("topology", s.Topology, other.Topology)
	check("shards", s.Shards, other.Shards)
	check("groups", s.Groups, other.Groups)
	check("clock", s.Clock, other.Clock)
	check("durability", s.Durability, other.Durability)
	check("delivery", s.Delivery, other.Delivery)
	check("on_gap", s.OnGap, other.OnGap)
	check("lateness", time.Duration(s.Lateness)*time.Microsecond, time.Duration(other.Lateness)*time.Microsecond)
	check("pseudonym key's fingerprint", s.Fingerprint, other.Fingerprint)
	check("topics", strings.Join(s.Topics, " "), strings.Join(other.Topics, " "))
	return differs
}
