package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/cli/api"
)

// clusterStatus is what the cluster commands and verify read of GET /v1/cluster.
type clusterStatus struct {
	Node, Cluster, Version, Durability, Clock, Fingerprint string
	LevelInForce                                           int `json:"level_in_force"`
	Ready                                                  bool
	NotReady                                               string `json:"not_ready"`
	Groups                                                 []groupStatus
	Inputs                                                 []inputStatus
	Nodes                                                  []nodeStatus
	NodesUnknown                                           string `json:"nodes_unknown"`
	Alarms                                                 []connectors.Alarm

	readerProblems []problem // leaders that could not be asked about their inputs
}

// inputStatus is one node's view of an input partition.
type inputStatus struct {
	Name, State     string
	Partition       int32
	Next, End       int64
	Events, Applied int64
	Duplicates      int64
	Ignored         int64
	DeadLetters     int64 `json:"dead_letters"`
}

// nodeStatus is what a member reports about itself.
type nodeStatus struct {
	Node, Peer, HTTP, Unreachable, Version string
	State                                  string
	Ready                                  bool
	NotReady                               string `json:"not_ready"`
	FeatureLevel                           int    `json:"feature_level"`
	ClockAheadUS                           int64  `json:"clock_ahead_us"`
	Differs                                string `json:"differs"`
	Alarms                                 []connectors.Alarm
	Groups                                 []groupStatus
}

// groupStatus is one replica's view of its group.
type groupStatus struct {
	Group, Voters         int
	Replica, Leader, Role string
	Damaged               string
	Term, Commit          uint64
	Applied, Written      uint64
	OutboxRecords         int       `json:"outbox_records"`
	OutboxOldest          time.Time `json:"outbox_oldest"`
	Delivery, Halted      string
	DeadLettered          int      `json:"dead_lettered"`
	Level                 int      `json:"level"`
	CatchingUp            *catchUp `json:"catching_up"`
	Digests               []checkpointDigest
}

// catchUp says how far a group's leader is with a backlog.
type catchUp struct {
	Reached         time.Time
	Records         int64
	EstimateSeconds int64 `json:"estimate_seconds"`
	WaitsForGroups  bool  `json:"waits_for_groups"`
}

// checkpointDigest is the digest of a replica's state at an index where all replicas
// compute one.
type checkpointDigest struct {
	Index  uint64
	Digest string
}

func fetchStatus(ctx context.Context, c *api.Client) (clusterStatus, []byte, error) {
	s, doc, err := api.Call[clusterStatus](ctx, c, api.Get(nil, "cluster"))
	if len(s.Nodes) == 0 { // the node knows only itself
		s.Nodes = []nodeStatus{{Node: s.Node, Version: s.Version, Ready: s.Ready, NotReady: s.NotReady, Groups: s.Groups, Alarms: s.Alarms}}
	}
	return s, doc, err
}

// awaitStatus polls until pending returns "". If ctx ends first, the error says what
// was still pending.
func awaitStatus(ctx context.Context, c *api.Client, pending func(*clusterStatus) string) (clusterStatus, []byte, error) {
	reason := "no node has answered"
	for {
		s, doc, err := fetchStatus(ctx, c)
		if err == nil {
			if reason = pending(&s); reason == "" {
				return s, doc, nil
			}
		} else if ctx.Err() == nil {
			reason = err.Error()
		}
		if api.Sleep(ctx, 100*time.Millisecond) != nil {
			return s, nil, fmt.Errorf("%s; 'anabranch cluster status' shows how it goes on", reason)
		}
	}
}

// explainNotReady names a node that is not ready and the reason, or returns "".
func (s *clusterStatus) explainNotReady() string {
	for _, n := range s.Nodes {
		switch {
		case n.Unreachable != "": // until the cluster is formed, only its address is known
			return fmt.Sprintf("node %s does not answer: %s", cmp.Or(n.Node, n.Peer), n.Unreachable)
		case !n.Ready:
			return fmt.Sprintf("node %s: %s", n.Node, n.NotReady)
		}
	}
	return s.NodesUnknown
}

// findNode returns nil if no member has the id.
func (s *clusterStatus) findNode(id string) *nodeStatus {
	if i := slices.IndexFunc(s.Nodes, func(n nodeStatus) bool { return n.Node == id }); i >= 0 {
		return &s.Nodes[i]
	}
	return nil
}

// commitIndexes returns, by group, the highest commit index that any node knows.
func (s *clusterStatus) commitIndexes() map[int]uint64 {
	highest := map[int]uint64{}
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			highest[g.Group] = max(highest[g.Group], g.Commit)
		}
	}
	return highest
}
