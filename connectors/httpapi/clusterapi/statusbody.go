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
	// Its `cluster.durability`.
	Durability string `json:"durability" enum:"disk,memory"`
	// Its `cluster.clock`.
	Clock string `json:"clock" enum:"wall,replay"`
	// The highest feature level that its build supports. See docs/operate/upgrading.md#feature-levels. Healthy: equal on
	// all nodes.
	FeatureLevel int `json:"feature_level" doc:"the highest that the build of the node that answers knows"`
	// The feature level in force in all groups. It is lower than `feature_level` until you run `cluster upgrade`.
	// Healthy: equal to `feature_level`.
	LevelInForce int `json:"level_in_force" doc:"feature level that is in force in all groups, as far as this node sees"`
	// It is raised by a restore or recovery, and is part of decision ids and transactional ids. Healthy: 1.
	Incarnation uint64 `json:"incarnation"`
	// The fingerprint of the pseudonym key. Healthy: unchanged.
	Fingerprint string `json:"fingerprint" doc:"of the pseudonym key"`
	// The number of shards, which is `cluster.shards`.
	Shards int `json:"shards,omitempty" doc:"without the one that each group has of its own"`
	// How many of the first shards are reserved for orders and stock: 32 of 256 in a new cluster. It is absent if none
	// are. See docs/internals/architecture.md#shards.
	Reserved int `json:"reserved_shards,omitempty" doc:"so many of the first shards hold the stages that decide together, and stay in group 0"`
	// When the queried node started.
	Started time.Time `json:"started"`
	// Whether its `/readyz` answers 200. Healthy: true.
	Ready bool `json:"ready"`
	// Healthy: absent.
	NotReady string `json:"not_ready,omitempty" doc:"why it is not ready"`
	// The groups that the queried node holds, as it sees them.
	Groups []GroupBody `json:"groups" doc:"as this node sees them"`
	// Which nodes hold each group. It is absent without a replication factor. See docs/operate/growing.md.
	Layout *LayoutBody `json:"layout,omitempty" doc:"missing while every node holds every group"`
	// How far the archive is. It is absent if the queried node has none. See docs/operate/archive.md.
	Archive *ArchiveBody `json:"archive,omitempty"`
	// The Kafka brokers that the queried node reads from.
	Brokers []string `json:"brokers,omitempty" doc:"of the Kafka that this node reads"`
	// One item for each input partition. Only the leader of its group knows its `end` and `state`, and other nodes ask
	// that leader. If it does not answer, they show -1 and the leader's name.
	Inputs []InputBody `json:"inputs"`
	// Every member, as it describes itself.
	Nodes []NodeBody `json:"nodes" doc:"every member, as itself says"`
	// Healthy: absent.
	NodesUnknown string `json:"nodes_unknown,omitempty" doc:"why the members can't be listed"`
	// The alarms of the queried node. See docs/operate/on-call.md#alarms. Healthy: absent.
	Alarms []AlarmBody `json:"alarms,omitempty" doc:"of the node that answers"`
	// What is wrong in the whole cluster, worst first. Each cause is listed once, with the code of its worst symptom.
	// `cluster status` begins with it. Healthy: empty.
	Problems []Finding `json:"problems" doc:"what is wrong in the whole cluster, worst first"`
	// The features that are switched off. It is absent if none is, or if the node
	// is not ready or cannot read the policies at once. See docs/guides/policies.md#switch-a-feature-on.
	Off []route.FeatureOff `json:"off,omitempty"`
}

// AlarmBody is a condition that needs attention.
type AlarmBody struct {
	// The alarm's stable name. See docs/reference/codes.md.
	Code string `json:"code"`
	// What is wrong.
	Message  string `json:"message"`
	Action   string `json:"action" doc:"what to do about it"`
	Critical bool   `json:"critical" doc:"the node does not count as ready meanwhile"`
}

// NodeBody is what a member reports about itself.
type NodeBody struct {
	// The node's id.
	Node string `json:"node"`
	// The address at which other nodes reach it.
	Peer string `json:"peer"`
	HTTP string `json:"http" doc:"where its API can be reached"`
	// Its `node.zone`.
	Zone string `json:"zone,omitempty"`
	// Where it stands in the cluster; a draining node leads nothing. See docs/operate/growing.md#add-and-remove-nodes.
	// Healthy: `member`.
	State string `json:"state,omitempty" enum:"member,joining,draining,leaving" doc:"where it stands in the cluster; a draining one leads nothing"`
	// Why the node does not answer. The fields that it would report are then empty. Healthy: absent.
	Unreachable string `json:"unreachable,omitempty" doc:"why it does not answer; then the rest is empty"`
	// The version of its build.
	Version string `json:"version,omitempty"`
	// The highest feature level that its build supports. Healthy: equal on all nodes.
	FeatureLevel int `json:"feature_level,omitempty" doc:"the highest that its build knows"`
	// Whether its `/readyz` answers 200. Healthy: true.
	Ready bool `json:"ready"`
	// Healthy: absent.
	NotReady string `json:"not_ready,omitempty" doc:"why it is not ready"`
	// How many microseconds its wall clock is ahead of the queried node's. A leader that is more than a second off steps
	// down. Healthy: near 0.
	ClockAheadUS int64 `json:"clock_ahead_us" doc:"of its wall clock against that of the node that answers, in microseconds"`
	// Settings that should match the queried node's but do not. Until they match, each leader acts on its own value.
	// Healthy: absent.
	Differs string `json:"differs,omitempty" doc:"settings in which it differs from the node that answers, though all must agree"`
	// The groups that it holds, as it sees them.
	Groups []GroupBody `json:"groups"`
	// Its alarms. Healthy: absent.
	Alarms []AlarmBody `json:"alarms,omitempty"`
}

// GroupBody is one replica's view of its group.
type GroupBody struct {
	// The group's number.
	Group int `json:"group"`
	// The node's name and the replica's generation, which rises when the replica is replaced. Healthy: unchanged.
	Replica string `json:"replica,omitempty" doc:"id of the node's replica"`
	// The id of the node that leads the group, or empty if none does. Healthy: not empty.
	Leader string `json:"leader" doc:"node id, empty if there is none"`
	// The replica's role. The others are `candidate`, `joining` (it does not vote yet), `damaged` and `stopped`.
	// Healthy: `leader`, `follower`.
	Role string `json:"role" doc:"leader, follower, candidate, joining, damaged or stopped"`
	// Why the replica is out of service, and the state of its repair. Healthy: absent.
	Damaged string `json:"damaged,omitempty" doc:"why the replica does not take part, and what is done about it"`
	// Raft's term. If it grows although no node restarts, leaders are losing their leadership. Healthy: unchanged.
	Term uint64 `json:"term"`
	// The last entry that is committed to the log.
	Commit uint64 `json:"commit"`
	// The last entry that is applied. Healthy: close to `commit`.
	Applied uint64 `json:"applied"`
	// The last entry whose rows were handed to Pebble. It may lag for seconds. Healthy: follows `applied`.
	Written uint64 `json:"written" doc:"index up to which the state is in Pebble"`
	// The group's clock, which is event time under the replay clock. It does not advance while the group is idle.
	// Healthy: about now.
	LogTime time.Time `json:"log_time,omitzero"`
	// Records that are not known to be in Kafka. Healthy: near 0.
	OutboxRecords int `json:"outbox_records"`
	// Messages to other shards, in this group or another, that are not known to be applied there. Healthy: near 0.
	LaneMessages int `json:"lane_messages" doc:"messages to other shards that are not known to be applied there"`
	// When the oldest of the `outbox_records` was decided. Healthy: absent, or recent.
	OutboxOldest time.Time `json:"outbox_oldest,omitzero" doc:"log time of the oldest undelivered record"`
	// The state of the delivery of output records to Kafka. Healthy: `ready`, `sending`.
	//   - `ready`, `sending`: Healthy, unless `sending` persists: a transaction is tried for up to 10 seconds.
	//   - `closed`, `opening`: Delivery is starting or restarting; any text is the last error.
	//   - `waiting: …`: An operation failed, and is retried after 0.1 to 5 seconds.
	//   - `refused: …`: Kafka refuses a write, which is retried until the cause is fixed. See
	//     docs/operate/kafka.md#refused-writes.
	//   - `stopped: …`: A permanent error, which is not retried. `cluster status` gives the remedy.
	//   - `stopped: group is halted`: See docs/operate/on-call.md#a-halted-group.
	//   - `waiting: not leader`, `deposed`: Another replica delivers.
	Delivery string `json:"delivery" doc:"sending, waiting, or refused or stopped with the reason"`
	// The code, message and entry of a broken invariant. Healthy: absent.
	Halted string `json:"halted,omitempty" doc:"why, with entry and message"`
	// The entry of the newest snapshot, or 0 if there is none yet. Healthy: grows.
	SnapshotIndex uint64 `json:"snapshot_index"`
	// The replicas that vote. There are fewer or more while nodes are added or removed. Healthy: as many as nodes, or
	// the replication factor.
	Voters int `json:"voters"`
	// Dead letters that are kept. Healthy: not growing.
	DeadLettered int `json:"dead_lettered"`
	// Healthy: usually absent.
	ShardsFrozen int `json:"shards_frozen,omitempty" doc:"shards on their way to another group"`
	// The feature level in force in this group.
	Level uint64 `json:"level,omitempty" doc:"feature level in force"`

	// How far a backlog has been read. Only the group's leader reports it. See docs/operate/on-call.md#catching-up.
	// Healthy: absent.
	CatchingUp *CatchUpBody `json:"catching_up,omitempty" doc:"given by the group's leader while the cluster has a backlog"`
	// The replica's latest digests of its state, oldest first; under `nodes` there are at most four.
	// All replicas compute a digest at the same entry,
	// every 5 seconds of log time or 4,096 entries, and `anabranch verify` compares them. Healthy: equal on all nodes.
	Digests []digestBody `json:"digests,omitempty" doc:"of the replica's state, oldest first; all replicas take theirs after the same entries"`
}

// CatchUpBody says how far a group's leader is with a backlog.
type CatchUpBody struct {
	// Records that came to Kafka before this time have taken effect.
	Reached time.Time `json:"reached,omitzero" doc:"records that came to Kafka before it have taken effect"`
	// Records that are left to read in this group's partitions.
	Records int64 `json:"records" doc:"left to read in this group's partitions"`
	// How long it will take to read them. It is absent while their number does not fall.
	EstimateSeconds int64 `json:"estimate_seconds,omitempty" doc:"until they are read; missing while their number does not fall"`
	WaitsForGroups  bool  `json:"waits_for_groups,omitempty" doc:"nothing is read, because the leader of another group does not answer"`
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
	Topic string `json:"topic" doc:"alias"`
	Name  string `json:"name" doc:"Kafka's name"`
	// The partition's number.
	Partition int32 `json:"partition"`
	// The next offset to apply. Offsets are stored in the log. They are also committed to the consumer group
	// `kafka.group` every 5 seconds for lag dashboards, but never read back. Healthy: close to `end`.
	Next int64 `json:"next" doc:"applied up to"`
	// The last known end offset, or -1.
	End int64 `json:"end" doc:"last stable offset seen"`
	// Events read. It is the sum of the next four counts, which may lag it briefly.
	Events int64 `json:"events"`
	// Events that were applied.
	Applied int64 `json:"applied"`
	// Events that were repeats.
	Duplicates int64 `json:"duplicates"`
	// Events that became dead letters.
	Bad int64 `json:"dead_letters"`
	// Analytics events that Anabranch has no use for. See docs/reference/topics/formats.md#analytics-tools.
	Ignored int64 `json:"ignored" doc:"of no use here, such as page views"`
	// Whether the partition is being read, or why not. Healthy: `reading`, `idle`.
	//   - `reading`: Records are arriving.
	//   - `idle`: No new record has come for 5 seconds.
	//   - `paused`: 2 MiB are fetched but not applied. Reading resumes automatically.
	//   - `read by n3`: That node leads the group and has the details.
	//   - `waiting`: The partition is not read yet, because there is no leader or it is not assigned.
	//   - `waiting: the topic doesn't exist`: This is checked every 3 seconds.
	//   - `waiting: the partition has no leader in Kafka`: A new partition's start offset is unknown; this is checked
	//     every 3 seconds. Under `clock: replay`, or for a topic that is read before the others, such as reference data,
	//     this blocks the group's other inputs.
	//   - `waiting: no right to Read topic …`: Reading resumes automatically once the right is granted. See
	//     docs/operate/kafka.md#rights.
	//   - `waiting: …`: Kafka is unreachable, or has not served the partition for 10 seconds. Reading resumes
	//     automatically.
	//   - `stopped: …`: See docs/operate/on-call.md#gaps.
	State   string `json:"state"`
	TopicID string `json:"topic_id,omitempty" doc:"Kafka's id of the topic"`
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
