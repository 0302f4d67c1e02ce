package connectors

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Cluster is everything the HTTP API can ask of a cluster. engine/node implements it.
type Cluster interface {
	Snapshots
	// Ask runs a stage's query for one key, and returns the log index that the answer reflects. It
	// returns ErrNotFound if the key has no state.
	Ask(ctx context.Context, stage, query, key string, question state.Visitable, c Consistency) (answer state.Visitable, index uint64, err error)
	// Submit applies an event, idempotently by (source, id). With answer it waits for the decision
	// and returns its id in the reply.
	Submit(ctx context.Context, e operators.Event, answer bool) (Reply, error)
	// FindDecision says which stage and key made a decision. ErrNotFound if
	// it is unknown or its index row has expired.
	FindDecision(ctx context.Context, id string) (stage, key string, err error)
	// DeadLetters lists dead letters, oldest first.
	DeadLetters(ctx context.Context, f DeadLetterFilter) ([]operators.DeadLetter, error)
	// DeadLetter reads one dead letter. Its payload has a value if the stored message can be decoded.
	DeadLetter(ctx context.Context, id string) (operators.DeadLetter, error)
	// Redrive tries a dead letter again.
	Redrive(ctx context.Context, id string) (Reply, error)
	// Skip steps over the message that halts a group.
	Skip(ctx context.Context, group int, index, message uint64) error
	// Init forms a new cluster of the nodes that this one was told to join: all
	// must be reachable, new, and agree on the cluster's settings. Doing it again
	// completes what was interrupted, and changes nothing in a formed cluster.
	Init(ctx context.Context) error
	// Transfer hands the leadership of a group to a node, or with "" to any
	// other that is caught up.
	Transfer(ctx context.Context, group int, node string) error
	// Move moves a shard to another group and waits until it is there. Commands
	// and queries for its keys wait meanwhile, and nothing is decided for them.
	Move(ctx context.Context, shard, group int) error
	// AddNode admits a node that waits at a peer address with an empty directory. It returns once
	// that is committed; replicas catch up afterwards. It is idempotent.
	AddNode(ctx context.Context, node, peer string) (Membership, error)
	// DrainNode bars a node from leading or, with undo, lets it lead again. Its replicas keep following.
	DrainNode(ctx context.Context, node string, undo bool) (Membership, error)
	// RemoveNode removes a drained or joining node or, with force, an unreachable one. It returns
	// once that is committed.
	RemoveNode(ctx context.Context, node string, force bool) (Membership, error)
	// Upgrade irreversibly activates the highest feature level that any node knows. It is refused
	// while a node lacks that level or is unreachable. Calling it again resumes it.
	Upgrade(ctx context.Context) (Upgraded, error)
	// Status describes the cluster as this node sees it, from this node alone.
	Status(ctx context.Context) (Status, error)
	// Nodes asks every member for its own view. A node that does not answer in
	// time is listed with the reason.
	Nodes(ctx context.Context) ([]NodeStatus, error)
	// Erasures reports every replica's progress with the last erasure. With now, replicas finish it
	// at once instead of batching it with later ones.
	Erasures(ctx context.Context, now bool) ([]Erasure, error)
	// Shards lists every shard with its digest, all of one group at one index.
	Shards(ctx context.Context) ([]ShardStatus, error)
	// Watch delivers the outgoing records of all groups until ctx ends, each once and in its group's
	// order. A watcher that loses records, as a slow one does, is told how many.
	Watch(ctx context.Context) <-chan Watched
}

// Errors of a Cluster.
var (
	// ErrUnavailable: no leader, or not ready yet; try again.
	ErrUnavailable = errors.New("not available now")
	// ErrCatchingUp is the ErrUnavailable of an event that must not overtake unread input.
	ErrCatchingUp = fmt.Errorf("%w: the cluster is catching up with its input topics", ErrUnavailable)
	// ErrUnknown: the outcome is not known; ask again with the same id.
	ErrUnknown = errors.New("outcome unknown, retry with the same id")
	// ErrNotFound: there is nothing under this key.
	ErrNotFound = errors.New("not found")
	// ErrOverloaded: the node is above its request or memory limit.
	ErrOverloaded = errors.New("overloaded, try again later")
)

// Consistency of a query.
type Consistency string

const (
	// Linearizable answers from the leader, after everything acknowledged.
	Linearizable Consistency = "linearizable"
	// Stale answers from this node's replica, which may be behind.
	Stale Consistency = "stale"
)

type readStartKey struct{}

// BeginRead makes the linearizable queries of a context the parts of one read that begins now. Each sees all that was
// acknowledged before this call, but may miss what was acknowledged later. In return, the queries that this node
// answers as a leader share one check of its leadership.
//
// So don't use the context to read what the request has written since, or what an answer from another key points to.
func BeginRead(ctx context.Context) context.Context {
	return context.WithValue(ctx, readStartKey{}, time.Now())
}

// FindReadStart returns when [BeginRead] was called for a context.
func FindReadStart(ctx context.Context) (start time.Time, found bool) {
	start, found = ctx.Value(readStartKey{}).(time.Time)
	return start, found
}

// Reply is the outcome of a submitted event.
type Reply struct {
	Outcome    string // core.OutcomeApplied and so on
	Code       string // why it was dead-lettered or refused
	DeadLetter string // id of the dead letter
	Decision   string // decision id, when asked for
	Index      uint64 // log index at which it was known
	Detail     string // what a dead letter is about, in words
}

// DeadLetterFilter limits a list of dead letters.
type DeadLetterFilter struct {
	Code  string // empty: any
	Type  string // empty: any
	After string // continue after this [DeadLetterCursor], or after the id of an existing dead letter
	Limit int    // 0: 100
}

// DeadLetterCursor returns a dead letter's position in the list, which stays valid when it is gone.
func DeadLetterCursor(d *operators.DeadLetter) string {
	return d.ID + "@" + strconv.FormatInt(int64(d.LogTime), 10)
}

// ParseDeadLetterCursor is the inverse of [DeadLetterCursor]. A bare id is not a cursor.
func ParseDeadLetterCursor(cursor string) (id string, at state.Time, ok bool) {
	id, digits, _ := strings.Cut(cursor, "@")
	n, err := strconv.ParseInt(digits, 10, 64)
	return id, state.Time(n), err == nil
}

// Watched is one record of a Watch.
type Watched struct {
	Record *operators.Record
	Lost   int // records of any group that are missing before this one
}

// Membership is a node's state in the list of members.
type Membership struct {
	Node    string
	State   string // as in NodeStatus, or "removed"
	Members int    // nodes of the cluster, this one included if it is a member
	Version uint64 // changes of the list since the cluster was formed
}

// Upgraded says which feature level was in force, and which is now.
type Upgraded struct{ Before, Level int }

// Repairer is implemented by a [Cluster] that can carry out the actions that alarms recommend.
// Both methods work on every group and leave healthy ones unchanged.
type Repairer interface {
	// RepairProgress resets lost delivery progress and returns the affected groups.
	RepairProgress(ctx context.Context) (repaired []int, err error)
	// AcceptClock sets log time to the leaders' wall clocks, forward or back.
	AcceptClock(ctx context.Context) ([]ClockChange, error)
}

// Dismisser is implemented by a [Cluster] that can delete a dead letter without retrying it.
type Dismisser interface {
	// DismissLetter returns a reply whose outcome is "applied" if it has deleted the dead letter, and else "refused".
	DismissLetter(ctx context.Context, id string) (Reply, error)
}

// Pauser is implemented by a [Cluster] that can stop deciding, so that a snapshot holds its last decision.
type Pauser interface {
	// SetPaused pauses all groups, or ends their pause. Repeating it changes nothing.
	SetPaused(ctx context.Context, paused bool) ([]PauseProgress, error)
}

// PauseProgress is what a group has left to do, as of an entry that its leader has applied.
type PauseProgress struct {
	Group         int
	Applied       uint64
	OutboxRecords int
	LaneMessages  int
}

// ClockChange says how a group's log time has moved.
type ClockChange struct {
	Group    int
	From, To state.Time
}
