package clusterapi

import (
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/state"
)

// ClusterBody is the JSON form of [connectors.Status], as the types below are of its parts.
// Their names and tags are published in the OpenAPI document. The comments of their fields are published in
// docs/reference/cluster-status.md: the meaning unless the tag says it, then what is healthy, then a list of values.
type ClusterBody struct {
	// The id of the queried node.
	Node string `json:"node"`
	// The cluster's name.
	Cluster string `json:"cluster"`
	// The version of the queried node's build.
	Version string `json:"version"`
	// The queried node's `cluster.durability`.
	Durability string `json:"durability" enum:"disk,memory"`
	// The queried node's `cluster.clock`.
	Clock string `json:"clock" enum:"wall,replay"`
	// The highest feature level that the queried node supports. See docs/operate/upgrading.md#feature-levels. Healthy:
	// equal on all nodes.
	FeatureLevel int `json:"feature_level" doc:"the highest feature level that the queried node supports"`
	// The feature level active in all groups. It is lower than `feature_level` until you run `cluster upgrade`.
	// Healthy: equal to `feature_level`.
	LevelInForce int `json:"level_in_force" doc:"the feature level active in all groups, as seen by the queried node"`
	// The cluster's generation, which a restore or recovery increases. It is part of decision ids and transactional
	// ids. Healthy: 1.
	Incarnation uint64 `json:"incarnation"`
	// The fingerprint of the pseudonym key. Healthy: unchanged.
	Fingerprint string `json:"fingerprint" doc:"fingerprint of the pseudonym key"`
	// The number of shards, which is `cluster.shards`.
	Shards int `json:"shards,omitempty" doc:"number of shards, excluding each group's own shard"`
	// The number of shards reserved for orders and stock: the first 32 of 256 in a new cluster. Absent if 0. See
	// docs/internals/architecture.md#shards.
	Reserved int `json:"reserved_shards,omitempty" doc:"number of shards, counted from the first, that are reserved for the stages that must stay together in group 0"`
	// When the queried node started.
	Started time.Time `json:"started"`
	// Whether the queried node's `/readyz` returns 200. Healthy: true.
	Ready bool `json:"ready"`
	// Healthy: absent.
	NotReady string `json:"not_ready,omitempty" doc:"why the node is not ready"`
	// The status of the queried node's replicas.
	Groups []GroupBody `json:"groups" doc:"status of the queried node's replicas"`
	// Replica placement. Absent without a replication factor. See docs/operate/growing.md.
	Layout *LayoutBody `json:"layout,omitempty" doc:"replica placement; absent while every node has a replica of every group"`
	// Archiving progress. Absent if the queried node has no archive. See docs/operate/archive.md.
	Archive *ArchiveBody `json:"archive,omitempty"`
	// The Kafka brokers that the queried node reads from.
	Brokers []string `json:"brokers,omitempty" doc:"the Kafka brokers that the queried node reads from"`
	// One item per input partition. `end` and `state` come from the leader that reads the partition. If that leader is
	// unreachable, `end` is -1 and `state` gives the leader's name.
	Inputs []InputBody `json:"inputs"`
	// Each node's own status report.
	Nodes []NodeBody `json:"nodes" doc:"each node's own status report"`
	// Healthy: absent.
	NodesUnknown string `json:"nodes_unknown,omitempty" doc:"why the members can't be listed"`
	// The alarms of the queried node. See docs/operate/on-call.md#alarms. Healthy: absent.
	Alarms []AlarmBody `json:"alarms,omitempty" doc:"alarms of the queried node"`
	// What is wrong in the whole cluster, worst first. Each cause is listed once, with the code of its worst symptom.
	// `cluster status` prints this list first. Healthy: empty.
	Problems []Finding `json:"problems" doc:"what is wrong in the whole cluster, worst first"`
	// The disabled features. Absent if all are enabled, or if the node is not ready or cannot read the policies
	// immediately. See docs/guides/policies.md#enable-a-feature.
	Off []route.FeatureOff `json:"off,omitempty"`
}

// AlarmBody is a condition that needs attention.
type AlarmBody struct {
	// The alarm's stable name. See docs/reference/codes.md.
	Code string `json:"code"`
	// What is wrong.
	Message  string `json:"message"`
	Action   string `json:"action" doc:"the recommended action"`
	Critical bool   `json:"critical" doc:"whether the alarm makes the node not ready"`
}

// NodeBody is what a member reports about itself.
type NodeBody struct {
	// The node's id.
	Node string `json:"node"`
	// The node's address for other nodes.
	Peer string `json:"peer"`
	HTTP string `json:"http" doc:"the node's API address"`
	// The node's `node.zone`.
	Zone string `json:"zone,omitempty"`
	// The membership state; a draining node leads no group. See docs/operate/growing.md#add-and-remove-nodes.
	// Healthy: `member`.
	State string `json:"state,omitempty" enum:"member,joining,draining,leaving" doc:"membership state; a draining node leads no group"`
	// Why the node is unreachable. The fields that it would report are then empty. Healthy: absent.
	Unreachable string `json:"unreachable,omitempty" doc:"why the node is unreachable; the fields that it would report are then empty"`
	// The node's build version.
	Version string `json:"version,omitempty"`
	// The highest feature level that the node supports. Healthy: equal on all nodes.
	FeatureLevel int `json:"feature_level,omitempty" doc:"the highest feature level that the node supports"`
	// Whether the node's `/readyz` returns 200. Healthy: true.
	Ready bool `json:"ready"`
	// Healthy: absent.
	NotReady string `json:"not_ready,omitempty" doc:"why the node is not ready"`
	// How many microseconds the node's wall clock is ahead of the queried node's. A leader that is more than a second
	// off steps down. Healthy: near 0.
	ClockAheadUS int64 `json:"clock_ahead_us" doc:"how far the node's wall clock is ahead of the queried node's, in microseconds"`
	// Settings that should match the queried node's but do not. Until they match, each leader acts on its own value.
	// Healthy: absent.
	Differs string `json:"differs,omitempty" doc:"settings that should match the queried node's but do not"`
	// The status of the node's replicas.
	Groups []GroupBody `json:"groups"`
	// The node's alarms. Healthy: absent.
	Alarms []AlarmBody `json:"alarms,omitempty"`
}

// GroupBody is one replica's view of its group.
type GroupBody struct {
	// The group's number.
	Group int `json:"group"`
	// The node's name and the replica's generation, which rises when the replica is replaced. Healthy: unchanged.
	Replica string `json:"replica,omitempty" doc:"id of the node's replica"`
	// The id of the node that leads the group, or empty if none does. Healthy: not empty.
	Leader string `json:"leader" doc:"node id of the leader; empty if the group has no leader"`
	// The replica's role. Other roles are `candidate`, `joining` (it does not vote yet), `damaged` and `stopped`.
	// Healthy: `leader`, `follower`.
	Role string `json:"role" doc:"leader, follower, candidate, joining, damaged or stopped"`
	// Why the replica is out of service, and the state of its repair. Healthy: absent.
	Damaged string `json:"damaged,omitempty" doc:"why the replica is out of service, and the state of its repair"`
	// Raft's term. If it grows although no node restarts, leaders are losing their leadership. Healthy: unchanged.
	Term uint64 `json:"term"`
	// The last entry that is committed to the log.
	Commit uint64 `json:"commit"`
	// The last entry that is applied. Healthy: close to `commit`.
	Applied uint64 `json:"applied"`
	// The last log entry whose changes were passed to the state store. It may lag for seconds. Healthy: follows
	// `applied`.
	Written uint64 `json:"written" doc:"index of the last log entry that is written to the state store"`
	// The group's clock, which is event time under the replay clock. It does not advance while the group is idle.
	// Healthy: about now.
	LogTime time.Time `json:"log_time,omitzero"`
	// Output records that Kafka has not confirmed. Healthy: near 0.
	OutboxRecords int `json:"outbox_records"`
	// Messages to other shards, in this group or another, that are not yet confirmed as applied. Healthy: near 0.
	LaneMessages int `json:"lane_messages" doc:"messages to other shards that are not yet confirmed as applied"`
	// When the oldest of the `outbox_records` was decided. Healthy: absent, or recent.
	OutboxOldest time.Time `json:"outbox_oldest,omitzero" doc:"log time of the oldest undelivered record"`
	// The state of the delivery of output records to Kafka. Healthy: `ready`, `sending`.
	//   - `ready`, `sending`: Healthy, unless `sending` persists: a transaction is tried for up to 10 seconds.
	//   - `closed`, `opening`: Delivery is starting or restarting; any text is the last error.
	//   - `waiting: …`: An operation failed, and is retried after 0.1 to 5 seconds.
	//   - `refused: …`: Kafka rejects a write, which is retried until the cause is fixed. See
	//     docs/operate/kafka.md#rejected-writes.
	//   - `stopped: …`: A permanent error, which is not retried. `cluster status` gives the remedy.
	//   - `stopped: group is halted`: See docs/operate/on-call.md#a-halted-group.
	//   - `waiting: not leader`, `deposed`: Another replica delivers.
	Delivery string `json:"delivery" doc:"state of delivery to Kafka, such as sending or waiting; refused and stopped are followed by the reason"`
	// Why the group has halted: the code of the violated invariant, the message and the log entry. Healthy: absent.
	Halted string `json:"halted,omitempty" doc:"why the group has halted, with the entry and message"`
	// The log index of the newest snapshot, or 0 if there is none yet. Healthy: grows.
	SnapshotIndex uint64 `json:"snapshot_index"`
	// The number of voting replicas, which varies while nodes are added or removed. Healthy: the node count or the
	// replication factor.
	Voters int `json:"voters"`
	// Stored dead letters. Healthy: not growing.
	DeadLettered int `json:"dead_lettered"`
	// Healthy: usually absent.
	ShardsFrozen int `json:"shards_frozen,omitempty" doc:"shards that are moving to another group"`
	// The group's active feature level.
	Level uint64 `json:"level,omitempty" doc:"the group's active feature level"`

	// How far a backlog has been read. Only the group's leader reports it. See docs/operate/on-call.md#catching-up.
	// Healthy: absent.
	CatchingUp *CatchUpBody `json:"catching_up,omitempty" doc:"backlog progress; reported only by the group's leader"`
	// The replica's latest digests of its state, oldest first; under `nodes` there are at most four.
	// All replicas compute a digest at the same entry,
	// every 5 seconds of log time or 4,096 entries, and `anabranch verify` compares them. Healthy: equal on all nodes.
	Digests []digestBody `json:"digests,omitempty" doc:"digests of the replica's state, oldest first; all replicas compute digests at the same entries"`
}

// CatchUpBody says how far a group's leader is with a backlog.
type CatchUpBody struct {
	// Records that reached Kafka before this time have been applied.
	Reached time.Time `json:"reached,omitzero" doc:"records that reached Kafka before this time have been applied"`
	// Records that are left to read in this group's partitions.
	Records int64 `json:"records" doc:"records left to read in this group's partitions"`
	// Estimated time to read the backlog. Absent while the backlog is not shrinking.
	EstimateSeconds int64 `json:"estimate_seconds,omitempty" doc:"estimated time to read the backlog; absent while the backlog is not shrinking"`
	WaitsForGroups  bool  `json:"waits_for_groups,omitempty" doc:"whether reading is suspended because another group's leader is unreachable"`
}

type digestBody struct {
	// The entry after which the digest was computed.
	Index uint64 `json:"index"`
	// The hash of the state.
	Digest string `json:"digest"`
}

// InputBody is one node's view of an input partition.
type InputBody struct {
	// The topic's alias.
	Topic string `json:"topic" doc:"the topic's alias"`
	Name  string `json:"name" doc:"the topic's name in Kafka"`
	// The partition's number.
	Partition int32 `json:"partition"`
	// The next offset to apply. Offsets are stored in the log. They are also committed to the consumer group
	// `kafka.group` every 5 seconds for lag dashboards, but never read back. Healthy: close to `end`.
	Next int64 `json:"next" doc:"the next offset to apply"`
	// The last known end offset, or -1.
	End int64 `json:"end" doc:"last stable offset seen"`
	// Events read: the sum of `applied`, `duplicates`, `dead_letters` and `ignored`, which may lag briefly.
	Events int64 `json:"events"`
	// Events that were applied.
	Applied int64 `json:"applied"`
	// Events skipped as duplicates.
	Duplicates int64 `json:"duplicates"`
	// Events that became dead letters.
	Bad int64 `json:"dead_letters"`
	// Analytics events that Anabranch does not use. See docs/reference/topics/formats.md#analytics-tools.
	Ignored int64 `json:"ignored" doc:"events that Anabranch does not use, such as page views"`
	// Whether the partition is being read, or why not. Healthy: `reading`, `idle`.
	//   - `reading`: Records are arriving.
	//   - `idle`: No new record has come for 5 seconds.
	//   - `paused`: 2 MiB are fetched but not applied. Reading resumes automatically.
	//   - `read by n3`: Node `n3` leads the group that reads the partition. Query `n3` for the state.
	//   - `replaced`: The topic was re-created or mirrored. This row keeps the offset and counts of its earlier id.
	//   - `waiting`: The partition is not read yet, because there is no leader or it is not assigned.
	//   - `waiting: the topic doesn't exist`: The node looks for the topic every 3 seconds.
	//   - `waiting: the partition has no leader in Kafka`: A new partition's start offset is unknown; this is checked
	//     every 3 seconds. Under `clock: replay`, or for a topic that is read before the others, such as master data,
	//     this blocks the group's other inputs.
	//   - `waiting: no right to Read topic …`: Reading resumes automatically once the ACL is granted. See
	//     docs/operate/kafka.md#rights.
	//   - `waiting: …`: Kafka is unreachable, or has not served the partition for 10 seconds. Reading resumes
	//     automatically.
	//   - `stopped: …`: Unread records are missing from Kafka. See docs/operate/on-call.md#gaps.
	State   string `json:"state"`
	TopicID string `json:"topic_id,omitempty" doc:"Kafka's id of the topic"`
}

// ShardBody is the digest of a shard at an index of its group.
type ShardBody struct {
	Shard  int    `json:"shard"`
	Group  int    `json:"group"`
	Index  uint64 `json:"index"`  // the log index that the digest reflects
	Digest string `json:"digest"` // the digest of the shard's state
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
