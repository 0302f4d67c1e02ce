package clusterapi

import (
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/state"
)

// ClusterBody is the JSON form of [connectors.Status], as the types below are of its parts.
// Their names and tags are published in the OpenAPI document.
type ClusterBody struct {
	Node         string      `json:"node"`
	Cluster      string      `json:"cluster"`
	Version      string      `json:"version"`
	Durability   string      `json:"durability" enum:"disk,memory"`
	Clock        string      `json:"clock" enum:"wall,replay"`
	FeatureLevel int         `json:"feature_level" doc:"the highest that the build of the node that answers knows"`
	LevelInForce int         `json:"level_in_force" doc:"feature level that is in force in all groups, as far as this node sees"`
	Incarnation  uint64      `json:"incarnation"`
	Fingerprint  string      `json:"fingerprint" doc:"of the pseudonym key"`
	Shards       int         `json:"shards,omitempty" doc:"without the one that each group has of its own"`
	Reserved     int         `json:"reserved_shards,omitempty" doc:"so many of the first shards hold the stages that decide together, and stay in group 0"`
	Started      time.Time   `json:"started"`
	Ready        bool        `json:"ready"`
	NotReady     string      `json:"not_ready,omitempty" doc:"why it is not ready"`
	Groups       []GroupBody `json:"groups" doc:"as this node sees them"`
	Layout       *LayoutBody `json:"layout,omitempty" doc:"missing while every node holds every group"`
	Brokers      []string    `json:"brokers,omitempty" doc:"of the Kafka that this node reads"`
	Inputs       []InputBody `json:"inputs"`
	Nodes        []NodeBody  `json:"nodes" doc:"every member, as itself says"`
	NodesUnknown string      `json:"nodes_unknown,omitempty" doc:"why the members can't be listed"`
	Alarms       []AlarmBody `json:"alarms,omitempty" doc:"of the node that answers"`
	Problems     []Finding   `json:"problems" doc:"what is wrong in the whole cluster, worst first"`
}

// AlarmBody is a condition that needs attention.
type AlarmBody struct {
	Code     string `json:"code"`
	Message  string `json:"message"`
	Action   string `json:"action" doc:"what to do about it"`
	Critical bool   `json:"critical" doc:"the node does not count as ready meanwhile"`
}

// NodeBody is what a member reports about itself.
type NodeBody struct {
	Node         string      `json:"node"`
	Peer         string      `json:"peer"`
	HTTP         string      `json:"http" doc:"where its API can be reached"`
	Zone         string      `json:"zone,omitempty"`
	State        string      `json:"state,omitempty" enum:"member,joining,draining,leaving" doc:"where it stands in the cluster; a draining one leads nothing"`
	Unreachable  string      `json:"unreachable,omitempty" doc:"why it does not answer; then the rest is empty"`
	Version      string      `json:"version,omitempty"`
	FeatureLevel int         `json:"feature_level,omitempty" doc:"the highest that its build knows"`
	Ready        bool        `json:"ready"`
	NotReady     string      `json:"not_ready,omitempty" doc:"why it is not ready"`
	ClockAheadUS int64       `json:"clock_ahead_us" doc:"of its wall clock against that of the node that answers, in microseconds"`
	Differs      string      `json:"differs,omitempty" doc:"settings in which it differs from the node that answers, though all must agree"`
	Groups       []GroupBody `json:"groups"`
	Alarms       []AlarmBody `json:"alarms,omitempty"`
}

// GroupBody is one replica's view of its group.
type GroupBody struct {
	Group         int       `json:"group"`
	Replica       string    `json:"replica,omitempty" doc:"id of the node's replica"`
	Leader        string    `json:"leader" doc:"node id, empty if there is none"`
	Role          string    `json:"role" doc:"leader, follower, candidate, joining, damaged or stopped"`
	Damaged       string    `json:"damaged,omitempty" doc:"why the replica does not take part, and what is done about it"`
	Term          uint64    `json:"term"`
	Commit        uint64    `json:"commit"`
	Applied       uint64    `json:"applied"`
	Written       uint64    `json:"written" doc:"index up to which the state is in Pebble"`
	LogTime       time.Time `json:"log_time,omitzero"`
	OutboxRecords int       `json:"outbox_records"`
	LaneMessages  int       `json:"lane_messages" doc:"messages to other shards that are not known to be applied there"`
	OutboxOldest  time.Time `json:"outbox_oldest,omitzero" doc:"log time of the oldest undelivered record"`
	Delivery      string    `json:"delivery" doc:"sending, waiting, or refused or stopped with the reason"`
	Halted        string    `json:"halted,omitempty" doc:"why, with entry and message"`
	SnapshotIndex uint64    `json:"snapshot_index"`
	Voters        int       `json:"voters"`
	DeadLettered  int       `json:"dead_lettered"`
	ShardsFrozen  int       `json:"shards_frozen,omitempty" doc:"shards on their way to another group"`
	Level         uint64    `json:"level,omitempty" doc:"feature level in force"`

	CatchingUp *CatchUpBody `json:"catching_up,omitempty" doc:"given by the group's leader while the cluster has a backlog"`
	Digests    []digestBody `json:"digests,omitempty" doc:"of the state of the node that answers, oldest first; all replicas take theirs after the same entries"`
}

// CatchUpBody says how far a group's leader is with a backlog.
type CatchUpBody struct {
	Reached         time.Time `json:"reached,omitzero" doc:"records that came to Kafka before it have taken effect"`
	Records         int64     `json:"records" doc:"left to read in this group's partitions"`
	EstimateSeconds int64     `json:"estimate_seconds,omitempty" doc:"until they are read; missing while their number does not fall"`
	WaitsForGroups  bool      `json:"waits_for_groups,omitempty" doc:"nothing is read, because the leader of another group does not answer"`
}

type digestBody struct {
	Index  uint64 `json:"index"`
	Digest string `json:"digest"`
}

// InputBody is one node's view of an input partition.
type InputBody struct {
	Topic      string `json:"topic" doc:"alias"`
	Name       string `json:"name" doc:"Kafka's name"`
	Partition  int32  `json:"partition"`
	Next       int64  `json:"next" doc:"applied up to"`
	End        int64  `json:"end" doc:"last stable offset seen"`
	Events     int64  `json:"events"`
	Applied    int64  `json:"applied"`
	Duplicates int64  `json:"duplicates"`
	Bad        int64  `json:"dead_letters"`
	Ignored    int64  `json:"ignored" doc:"of no use here, such as page views"`
	State      string `json:"state"`
	TopicID    string `json:"topic_id,omitempty" doc:"Kafka's id of the topic"`
}

// ShardBody is the digest of a shard at an index of its group.
type ShardBody struct {
	Shard  int    `json:"shard"`
	Group  int    `json:"group"`
	Index  uint64 `json:"index"`
	Digest string `json:"digest"`
}

func clusterOf(s connectors.Status, nodes []connectors.NodeStatus, nodesErr error) ClusterBody {
	b := ClusterBody{Node: s.Node, Cluster: s.Cluster, Version: s.Version, Durability: s.Durability, Clock: s.Clock,
		FeatureLevel: s.FeatureLevel, LevelInForce: s.LevelInForce, Incarnation: s.Incarnation, Fingerprint: s.Fingerprint, Started: s.Started,
		Shards: s.Shards, Reserved: s.ReservedShards, Ready: s.Ready, NotReady: s.NotReady, Alarms: route.MapBodies(s.Alarms, alarmOf), Groups: route.MapBodies(s.Groups, groupOf), Nodes: route.MapBodies(nodes, nodeOf),
		Inputs: route.MapBodies(s.Inputs, func(in connectors.InputStatus) InputBody { return InputBody(in) })}
	b.Layout = layoutOf(s.Layout, nodes)
	if nodesErr != nil {
		b.NodesUnknown = nodesErr.Error()
	}
	for _, n := range nodes {
		b.completeInputs(n.Inputs)
	}
	known := b
	known.Nodes = b.ListNodes()
	b.Problems = append([]Finding{}, known.FindProblems(time.Now())...)
	return b
}

// completeInputs adds what only the node that reads a partition knows.
func (s *ClusterBody) completeInputs(read []connectors.InputStatus) {
	for _, theirs := range read {
		for i := range s.Inputs {
			if in := &s.Inputs[i]; in.End < 0 && in.Partition == theirs.Partition && in.Name == theirs.Name && in.TopicID == theirs.TopicID {
				in.End, in.State = theirs.End, theirs.State
			}
		}
	}
}

func alarmOf(a connectors.Alarm) AlarmBody { return AlarmBody(a) }

func nodeOf(n connectors.NodeStatus) NodeBody {
	return NodeBody{Node: n.Node, Zone: n.Zone, Peer: n.Peer, HTTP: n.HTTP, State: n.State, Unreachable: n.Unreachable, Version: n.Version,
		FeatureLevel: n.FeatureLevel, Ready: n.Ready, NotReady: n.NotReady, ClockAheadUS: n.ClockAhead.Microseconds(), Differs: n.Differs,
		Groups: route.MapBodies(n.Groups, groupOf), Alarms: route.MapBodies(n.Alarms, alarmOf)}
}

func groupOf(g connectors.GroupStatus) GroupBody {
	return GroupBody{Group: g.Group, Replica: g.Replica, Leader: g.Leader, Role: g.Role, Damaged: g.Damaged, Term: g.Term, Commit: g.Commit, Applied: g.Applied,
		Written: g.Written, LogTime: route.WallTime(g.LogTime), OutboxRecords: g.OutboxRecords, LaneMessages: g.LaneMessages, OutboxOldest: route.WallTime(g.OutboxOldest),
		Delivery: g.Delivery, Halted: g.Halted, SnapshotIndex: g.SnapshotIndex, Voters: g.Voters, DeadLettered: g.DeadLettered, ShardsFrozen: g.ShardsFrozen, Level: g.Level,
		CatchingUp: catchUpOf(g.CatchUp), Digests: route.MapBodies(g.Digests, func(d connectors.DigestStatus) digestBody { return digestBody(d) })}
}

func catchUpOf(c *connectors.CatchUp) *CatchUpBody {
	if c == nil {
		return nil
	}
	return &CatchUpBody{Reached: route.WallTime(c.Reached), Records: c.Records, EstimateSeconds: int64((c.Estimate + time.Second - 1) / time.Second), WaitsForGroups: c.WaitsForGroups}
}

// timeText is the time as it appears in JSON, "" when not set.
func timeText(t state.Time) string {
	if t == 0 {
		return ""
	}
	return t.String()
}
