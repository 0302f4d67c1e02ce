package group

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/engine/peer"
	"anabranch.dev/engine/raftlog"
	"anabranch.dev/internal/lib/metrics"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Config configures a group. Fields without a stated default are required.
type Config struct {
	Dir     string // of this group on this node
	Replica string // this replica's id; a node that rejoins after losing its data gets a new one
	// Voters are the replicas of a new group, the same on each; ignored once the group has a
	// configuration. If empty, this replica waits to be admitted to an existing group.
	Voters []string

	Core core.Config
	// Level is the feature level that the cluster was formed at: a group below it
	// is raised before anything else is decided. 0: none.
	Level      uint64
	Durability raftlog.Durability

	// OpenStore opens or creates the state in a directory. A copy is opened only to be
	// scrubbed.
	OpenStore func(dir string, copy bool) (Store, error)
	NewSink   func() (connectors.Sink, error)
	Encoder   connectors.Encoder
	Topics    map[string]string // Kafka's names, by alias; required if the plan has state topics
	Gap       leader.GapPolicy
	First     func(alias string) bool
	Reads     bool // there are input topics
	Limits    leader.Limits
	// ResendWindow is for how long delivered records are kept, for [Group.SwitchOutput].
	ResendWindow time.Duration
	// MaxRequests bounds the callers that wait for a reply. Default 5,000.
	MaxRequests int

	Port *peer.Port // the node's

	// Timeout is Raft's heartbeat and election timeout. Default 500 ms, so that a busy machine
	// causes no elections. A leader whose process has died is replaced sooner, and a single
	// voter elects itself sooner.
	Timeout time.Duration
	// SnapshotBytes and SnapshotEntries of log since the last snapshot make
	// another one due. Default 64 MiB and 500,000.
	SnapshotBytes   int64
	SnapshotEntries uint64
	// TrailingEntries are kept in the log after a snapshot, so that followers that were
	// briefly away need no snapshot. Default 50,000, capped at twice SnapshotBytes.
	TrailingEntries uint64
	// CopyRate returns the bytes a second at which a replica is sent a snapshot, or 0 for no limit. May be nil.
	CopyRate func(replica string) int64
	// Drain is how long an orderly stop waits for what is in flight. Default 5 s.
	Drain time.Duration
	// Stall is how long a leader's disk may hang before others take over. A sync in memory
	// durability may hang ten times as long. Default 1 s.
	Stall time.Duration
	// Stalled is called when a leader's disk hangs, after the group's streams were cut. The
	// process must exit, as Run may never return. May be nil.
	Stalled func(err error)

	// Records receives the outgoing records of each entry, on the apply goroutine and before
	// the entry's rows are stored. It must not block.
	Records func(records []*operators.Record)
	// Fetch passes the actions of a leadership's sources to the fetcher. It must not block.
	Fetch func(leadership uint64, actions []leader.Action)
	// SendLane and SendLaneAck send to the leader of the group that owns Lane.To and
	// LaneAck.From. They must not block and may drop their argument: it is sent again.
	SendLane    func(l *core.Lane)
	SendLaneAck func(a core.LaneAck)
	// Placed receives the shards' placements when the state is opened and whenever they
	// change. It must not block. May be nil.
	Placed func(placements []core.Placement)
	// Remains reports whether, after a sweep at the given time, files of earlier replicas
	// remain that may hold erased data. With remove it deletes them all. May be nil.
	Remains func(swept state.Time, remove bool) (bool, error)
	// Archiver is nil without an archive.
	Archiver Archiver
	// Wall is the node's wall clock. Default [time.Now].
	Wall func() time.Time
	// MayServe is called before each leadership, so before this node's clock moves log time.
	// An error prevents that leadership. May be nil.
	MayServe func(ctx context.Context) error
	// Changed signals that leadership, readiness or the reading of first topics may have
	// changed. It must not block.
	Changed func()
	// Opening is told what [Open] is doing. May be nil.
	Opening func(step string)
	// Excused reports whether a node is away on purpose: not reaching it is then no error. May be nil.
	Excused func(node string) bool

	Log     *slog.Logger
	Metrics *metrics.Group
	Spans   *spans.Exporter // nil: none are exported

	// Disk replaces the log's disk, for tests.
	Disk func(o *raftlog.Options)

	scrubFirst     time.Duration // delay of the first scrub, for tests
	maxArchiveWait time.Duration // replaces the constant, for tests
	applyEvery     time.Duration // the same
}

func (c Config) withDefaults() Config {
	c.Timeout = cmp.Or(c.Timeout, 500*time.Millisecond)
	c.SnapshotBytes = cmp.Or(c.SnapshotBytes, 64<<20)
	c.SnapshotEntries = cmp.Or(c.SnapshotEntries, 500_000)
	c.TrailingEntries = cmp.Or(c.TrailingEntries, 50_000)
	c.Stall = cmp.Or(c.Stall, time.Second)
	c.Drain = cmp.Or(c.Drain, 5*time.Second)
	c.MaxRequests = cmp.Or(c.MaxRequests, 5000)
	c.scrubFirst = cmp.Or(c.scrubFirst, scrubFirst)
	c.maxArchiveWait = cmp.Or(c.maxArchiveWait, maxArchiveWait)
	c.applyEvery = cmp.Or(c.applyEvery, applyEvery)
	if c.Wall == nil {
		c.Wall = time.Now
	}
	if c.MayServe == nil {
		c.MayServe = func(context.Context) error { return nil }
	}
	if c.Opening == nil {
		c.Opening = func(string) {}
	}
	if c.Placed == nil {
		c.Placed = func([]core.Placement) {}
	}
	if c.Remains == nil {
		c.Remains = func(state.Time, bool) (bool, error) { return false, nil }
	}
	if c.Stalled == nil {
		c.Stalled = func(error) {}
	}
	if c.Disk == nil {
		c.Disk = func(*raftlog.Options) {}
	}
	return c
}
