package connectors

import (
	"time"

	"anabranch.dev/state"
)

// Status is a node's view of the cluster.
type Status struct {
	Node, Cluster string
	Version       string
	Durability    string
	Clock         string
	FeatureLevel  int // the highest that this node's build knows
	LevelInForce  int // in all groups, as far as this node sees
	Incarnation   uint64
	Fingerprint   string // of the pseudonym key
	Started       time.Time
	Ready         bool
	NotReady      string // why not
	Groups        []GroupStatus
	Inputs        []InputStatus
	Alarms        []Alarm
	Deciding      bool // ready, or not ready only because of an alarm

	Shards, ReservedShards int // as in state.Sharding

	Zone   string
	Layout *Layout // nil: every node holds every group
}

// Layout says on which nodes the groups live, and how far their replicas are in following the nodes.
type Layout struct {
	Factor    int        // replicas of each group; 0: one on every node
	Waiting   string     // why the configured factor is not the one in force
	Blocked   string     // why a replica that should move does not
	Holders   [][]string // by group; empty while every node holds every group
	Move      *ReplicaMove
	MovesLeft int // with the one under way
	Absences  []Absence
}

// LacksRoom is part of [Layout.Blocked] if only a node's disk is in the way.
const LacksRoom = "has too little disk space"

// Absence is a member that no other hears, and what becomes of its replicas.
type Absence struct {
	Node     string
	Stage    string
	Away     time.Duration
	HealsIn  time.Duration // while it is awaited
	Replicas int           // that it still holds
}

// Stages of an [Absence].
const (
	AbsenceAwaited     = "awaited"     // it may still come back in time
	AbsenceMaintenance = "maintenance" // it is drained, and so keeps its replicas
	AbsenceHealing     = "healing"     // it is lost, and its replicas are being made anew
	AbsenceBlocked     = "blocked"     // it is lost, and none of its replicas can be made anew
	AbsenceHealed      = "healed"      // it is lost, and holds nothing
)

// ReplicaMove is a replica on its way to a node, from one, or both.
type ReplicaMove struct {
	Group    int
	From, To string
	Stage    string
	Waiting  string // what holds the move up
}

// Stages of a [ReplicaMove].
const (
	MoveCopying  = "copying"
	MoveRetiring = "retiring"
)

// NodeStatus is a member's report about itself.
type NodeStatus struct {
	Node        string
	Peer, HTTP  string // addresses
	State       string // member, joining, draining (leads nothing), leaving; empty before the cluster is formed
	Unreachable string // why it does not answer; then the rest is empty
	Version     string
	Ready       bool
	NotReady    string        // why not
	ClockAhead  time.Duration // of its wall clock against the asking node's
	Differs     string        // cluster-wide settings in which it differs from the asking node
	Groups      []GroupStatus
	// FeatureLevel is the highest that its build knows.
	FeatureLevel int
	Alarms       []Alarm
	Inputs       []InputStatus // those that it reads, without Topic, Next and counts
	Zone         string
}

// GroupStatus is one group, as one of its replicas sees it.
type GroupStatus struct {
	Group                int
	Replica              string // id of the replica on this node
	Leader               string // node id, empty if none
	Role                 string // leader, follower, candidate, joining (does not vote yet), damaged, stopped
	Damaged              string // why the replica does not take part, and what is being done about it
	Term                 uint64
	Commit, Applied      uint64
	Written              uint64 // index up to which Pebble has the state
	LogTime              state.Time
	OutboxRecords        int
	LaneMessages         int        // to other shards and not known to be applied there
	OutboxOldest         state.Time // log time of the oldest undelivered record, 0 if none
	Delivery             string     // what delivery does: sending, waiting, refused: why, stopped: why
	Halted               string     // why, with entry and message; empty if not
	SnapshotIndex        uint64
	Voters, DeadLettered int
	ShardsFrozen         int      // shards on their way to another group
	Level                uint64   // feature level in force
	CatchUp              *CatchUp // set by the leader while the cluster has a backlog
	// CopiedBytes of a snapshot of CopyBytes have been sent by this leader to a replica that moves.
	CopiedBytes, CopyBytes int64
	// Digests of this replica's whole state, oldest first. All replicas take them at the same
	// indexes. Other nodes send only their latest.
	Digests []DigestStatus
}

// CatchUp says how far a group is with a backlog.
type CatchUp struct {
	Reached        state.Time    // records that came to Kafka before it have taken effect
	Records        int64         // left to read in this group's partitions
	Estimate       time.Duration // until they are read; 0 while their number does not fall
	WaitsForGroups bool          // nothing is read, because another group's leader does not answer
}

// DigestStatus is the digest of a group's state after an entry.
type DigestStatus struct {
	Index  uint64
	Digest string
}

// InputStatus is one input partition.
type InputStatus struct {
	Topic                            string // alias
	Name                             string // Kafka's name
	Partition                        int32
	Next                             int64 // applied up to
	End                              int64 // last stable offset seen
	Events, Applied, Duplicates, Bad int64
	Ignored                          int64  // of no use here, such as page views
	State                            string // reading, idle, paused, waiting, stopped: why; or read by another node
	TopicID                          string // as in [PartitionID]; empty until the partition is open
}

// ShardStatus is one shard.
type ShardStatus struct {
	Shard  int
	Group  int
	Index  uint64
	Digest string
}

// Alarm is a condition of a node that needs human attention.
type Alarm struct {
	Code     string // stable, for machines
	Message  string
	Action   string // what to do about it
	Critical bool   // the node is not ready while it lasts
}

// Erasure is a replica's progress with the last erasure of a person. The rows are already
// deleted; this tracks their removal from the files.
type Erasure struct {
	Node        string
	Group       int
	Replica     string
	Index       uint64     // its entry in the group's log; 0: there was none
	Erased      state.Time // its log time
	State       string     // ErasureNone and so on
	Done        state.Time // when the files were swept
	Unreachable string     // why nothing is known of this replica
}

// States of an erasure on a replica.
const (
	ErasureNone        = "none"
	ErasurePending     = "pending"
	ErasureUndelivered = "undelivered" // records or messages from before it are not acknowledged
	ErasureSweeping    = "sweeping"
	ErasureDone        = "done"
	ErasureUnknown     = "unknown" // the replica is damaged, or does not answer
)

// LevelReader is implemented by a [Cluster] that knows its feature level without asking its groups.
type LevelReader interface {
	// ReadLevel returns [Status.LevelInForce]. It never waits, even if a group has stalled.
	ReadLevel() int
}

// ActivityReader is implemented by a [Cluster] that remembers how busy it was.
type ActivityReader interface {
	// ReadActivity returns the steps of the last hour, oldest first. They must not be changed.
	ReadActivity() []Activity
}

// ActivityStep is the usual length of an [Activity].
const ActivityStep = 5 * time.Second

// Activity is what the cluster has applied in one step. Rates are per second.
type Activity struct {
	End                 time.Time
	Events, DeadLetters float64
	Records             map[string]float64 // by type
	ApplyP50, ApplyP99  time.Duration      // from arrival until applied, in the groups led here; 0 if nothing was measured
}

// ResourceReader is implemented by a [Cluster] that remembers what its own node has used.
type ResourceReader interface {
	// ReadResources returns a sample for each [ActivityStep] of the last hour, oldest first.
	ReadResources() []ResourceSample
}

// ResourceSample is what one node uses at one moment. A size that the system does not tell is 0.
type ResourceSample struct {
	Time                          time.Time
	BusyCores, Cores              float64 // the mean since the sample before, and what the process may use
	MemoryBytes, MemoryLimitBytes int64   // resident, and what its control group allows
	DiskFreeBytes, DiskSizeBytes  int64   // of the data directory's file system
	HasArchive                    bool
	ArchiveLag                    time.Duration // the longest of any group
}
