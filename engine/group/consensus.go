package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/planted"
)

// consensus is this replica's instance of hashicorp/raft, with its network. It starts and
// stops Raft and knows who leads and votes; it never touches the state.
//
// raft, transport and streams are set once, before started. The group's loops run only after
// that; code that the node may call at any time must check started first.
type consensus struct {
	cfg     *Config
	failure *failure
	storage *storage
	applied *appliedIndex

	noteEntries func(logs []*raft.Log) // see [batcher.noteEntries]

	raft      *raft.Raft
	transport *transport
	streams   *streams
	started   atomic.Bool
	starting  chan struct{} // closed once Raft has started, or has failed to
	tasks     tasks         // goroutines that outlive their caller; stopRaft waits for them

	transferFailed atomic.Int64 // when a transfer of the leadership last did, in Unix nanoseconds
}

// ErrNotLeader is returned by calls that work on the leader only.
var ErrNotLeader = errors.New("this replica does not lead the group")

// soloTimeout is Raft's timeout for a single voter, which has no other leader to wait for.
const soloTimeout = 100 * time.Millisecond

// startRaft starts Raft, after bootstrapping the group if it is new.
func (c *consensus) startRaft(machine raft.FSM, members *configuration, level func() uint64) (err error) {
	defer close(c.starting)
	layer, err := c.cfg.Port.Layer(uint64(c.cfg.Core.Group), c.cfg.Replica)
	if err != nil {
		return err
	}
	c.streams = newStreams(layer)
	defer func() {
		if p := recover(); p != nil { // Raft could not read a record
			err = fmt.Errorf("log: start raft: %v", p)
			if cause, ok := p.(error); ok {
				err = fmt.Errorf("log: start raft: %w", cause)
			}
		}
	}()
	if err := c.storage.undoPartialBootstrap(); err != nil {
		return err
	}
	conf, log, snapshots := newRaftConfig(c.cfg), c.storage.logStore, c.storage.snapshots
	exists, err := raft.HasExistingState(log, log, snapshots)
	if err != nil {
		return err
	}
	c.transport = &transport{cfg: c.cfg, streams: c.streams, members: members, lastIndex: log.last.Load, level: level,
		rank: c.electionRank, standsAgainstLeader: c.standsAgainstLeader,
		overlap: &overlap{log: log, snapshots: c.storage.snapshots, applied: c.lastHandedToFSM}}
	c.transport.startServing(conf.Logger)
	log.beforeWrite = func(logs []*raft.Log) {
		c.transport.sendEarly(logs, c.CommitIndex())
		c.noteEntries(logs)
	}
	log.afterWrite = c.transport.acknowledgeEarly
	if !exists && len(c.cfg.Voters) > 0 {
		if err := raft.BootstrapCluster(conf, log, log, snapshots, c.transport, initialConfiguration(c.cfg.Voters)); err != nil {
			return err
		}
	}
	if c.raft, err = raft.NewRaft(conf, machine, log, log, snapshots, c.transport); err != nil {
		return err
	}
	log.shutdown = sync.OnceValue(c.raft.Shutdown) // only the first call's future waits
	log.running.Store(true)
	c.started.Store(true)
	return nil
}

func newRaftConfig(cfg *Config) *raft.Config {
	timeout := cfg.Timeout
	if len(cfg.Voters) == 1 {
		timeout = soloTimeout
	}
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(cfg.Replica)
	c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = timeout, timeout, timeout
	c.CommitTimeout = 50 * time.Millisecond
	c.BatchApplyCh = true
	c.MaxAppendEntries = maxAppendEntries
	c.NoSnapshotRestoreOnStart = true
	c.TrailingLogs = cfg.TrailingEntries
	c.SnapshotThreshold = math.MaxUint64 // the snapshotter decides
	c.SnapshotInterval = time.Hour
	c.NoLegacyTelemetry = true
	c.Logger = newRaftLogger(cfg.Log, cfg.Excused)
	return c
}

// endSoloTimeouts switches to the normal timeouts once a second voter has joined. The
// leader's lease can't be changed while Raft runs.
func (c *consensus) endSoloTimeouts() error {
	o := c.raft.ReloadableConfig()
	if o.HeartbeatTimeout >= c.cfg.Timeout || len(c.listVoters()) < 2 {
		return nil
	}
	o.HeartbeatTimeout, o.ElectionTimeout = c.cfg.Timeout, c.cfg.Timeout
	return c.raft.ReloadConfig(o)
}

// stopRaft shuts Raft down. With handOver a leader first transfers its leadership, which is
// much faster than an election.
func (c *consensus) stopRaft(handOver bool) error {
	c.applied.requestIndex(math.MaxUint64) // no more batches
	// A second try at a peer that has just not answered would block a goroutine of Raft for ever.
	if handOver && c.leadsOthers() && time.Since(time.Unix(0, c.transferFailed.Load())) > c.cfg.Timeout {
		if err := c.transferTo(""); err != nil {
			c.cfg.Log.Warn("leadership not transferred", "err", err)
		}
	}
	// Raft answers every proposal while it runs, but its shutdown drops buffered ones. The
	// wait is bounded because the disk may hang.
	answered := c.tasks.Idle()
	closedWithin(answered, c.cfg.Drain)
	shutdown := c.storage.logStore.shutdown()
	err := errors.Join(c.streams.Close(), shutdown.Error()) // cut first, or a silent peer delays the shutdown
	if !closedWithin(answered, c.cfg.Drain) {
		c.cfg.Log.Warn("raft left proposals without a result")
	}
	// A leader's Raft leaves a goroutine behind that reads the log for its metrics. Finding
	// the log closed is no fault.
	c.storage.logStore.running.Store(false)
	return err
}

func (c *consensus) closeTransport() (err error) {
	if c.streams != nil {
		err = c.streams.Close()
	}
	if c.transport != nil {
		err = errors.Join(err, c.transport.Close())
	}
	return err
}

// AppliedIndex returns the index up to which the log is applied here.
func (c *consensus) AppliedIndex() uint64 {
	return c.storage.logStore.skipNoops(c.applied.Load(), c.CommitIndex())
}

// lastHandedToFSM returns the last entry that Raft has passed on, singly or in a snapshot.
func (c *consensus) lastHandedToFSM() uint64 {
	if !c.started.Load() {
		return c.storage.snapshotIndex()
	}
	return c.raft.AppliedIndex()
}

// IsReplaying reports whether committed entries that were in the log at the start are still to be applied.
func (c *consensus) IsReplaying() bool {
	return c.AppliedIndex() < min(c.CommitIndex(), c.storage.logStore.lastAtOpen)
}

// CommitIndex returns the index up to which this replica knows the log to be committed.
func (c *consensus) CommitIndex() uint64 {
	if !c.started.Load() {
		return 0
	}
	return c.raft.CommitIndex()
}

// Leader returns the replica that is known here to lead, or "".
func (c *consensus) Leader() string {
	if !c.started.Load() {
		return ""
	}
	_, id := c.raft.LeaderWithID()
	return string(id)
}

func (c *consensus) isRunning() bool   { return c.started.Load() && !c.failure.isStopped() }
func (c *consensus) isLeader() bool    { return c.raft.State() == raft.Leader }
func (c *consensus) isFollower() bool  { return c.started.Load() && c.raft.State() == raft.Follower }
func (c *consensus) leadsOthers() bool { return c.isLeader() && len(c.listVoters()) > 1 }

// listVoters returns the voters of the newest configuration in the log, committed or not.
func (c *consensus) listVoters() []raft.Server {
	if !c.started.Load() {
		return nil
	}
	f := c.raft.GetConfiguration()
	if f.Error() != nil {
		return nil // never happens: Raft answers from memory
	}
	return slices.DeleteFunc(slices.Clone(f.Configuration().Servers), func(s raft.Server) bool { return s.Suffrage != raft.Voter })
}

// responsiveVoters returns the voters that answered lately, most recent first.
func (c *consensus) responsiveVoters() []raft.Server {
	return c.streams.responsiveServers(c.listVoters(), c.cfg.Timeout)
}

// AwaitStart waits until Raft has read the log and started, or has failed to.
func (c *consensus) AwaitStart(ctx context.Context) error {
	if c.started.Load() {
		return nil
	}
	select {
	case <-c.starting:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// IsVoter reports whether this replica is a voter according to its own log. Before Raft has started, it is none.
func (c *consensus) IsVoter() bool {
	return slices.ContainsFunc(c.listVoters(), func(s raft.Server) bool { return string(s.ID) == c.cfg.Replica })
}

// electionRank counts the voters, except one, whose ids sort before this replica's.
func (c *consensus) electionRank(except string) int {
	return len(slices.DeleteFunc(c.listVoters(), func(s raft.Server) bool { return string(s.ID) == except || string(s.ID) >= c.cfg.Replica }))
}

// requestElection asks a replica, possibly this one, to stand for election at once.
func (c *consensus) requestElection(id raft.ServerID) error {
	return c.transport.TimeoutNow(id, raft.ServerAddress(id), newElectionRequest(c.cfg.Replica), new(raft.TimeoutNowResponse))
}

func newElectionRequest(sender string) *raft.TimeoutNowRequest {
	return &raft.TimeoutNowRequest{RPCHeader: newRPCHeader(sender)}
}

func newRPCHeader(sender string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(sender), Addr: []byte(sender)}
}

// standsAgainstLeader reports whether this replica is a candidate and yet knows of a leader. Raft forgets the
// leader whenever its state changes, so the second look rules out a change between the readings.
func (c *consensus) standsAgainstLeader() bool {
	leader := c.Leader()
	return leader != "" && c.raft.State() == raft.Candidate && c.Leader() == leader
}

// awaitTask runs a blocking call of Raft's as a task. It waits for the result, unless ctx ends
// or the replica stops first.
func (c *consensus) awaitTask(ctx context.Context, call func() error) error {
	done := make(chan error, 1)
	c.tasks.Go(func() { done <- call() })
	result, err := receiveOne(ctx, c.failure, done)
	return cmp.Or(err, result)
}

// awaitBarrier waits until a new entry of this leader's term, and so all before it, is applied.
func (c *consensus) awaitBarrier(ctx context.Context) error {
	f := c.raft.Barrier(0)
	if planted.Is("group: reads before an entry of the own term") {
		c.tasks.Go(func() {
			if f.Error() == nil {
				c.applied.advanceTo(f.(raft.IndexFuture).Index())
			}
		})
		return nil
	}
	if err := c.awaitTask(ctx, f.Error); err != nil {
		return err
	}
	c.applied.advanceTo(f.(raft.IndexFuture).Index())
	return nil
}

// TransferLeadership hands the leadership to the replica on a node, or with "" to any responsive voter,
// and waits until this replica no longer leads. It works on the leader only.
func (c *consensus) TransferLeadership(ctx context.Context, node string) error {
	if !c.isRunning() || !c.isLeader() {
		return ErrNotLeader
	}
	done := make(chan error, 1)
	c.tasks.Go(func() { done <- c.transferTo(node) })
	select {
	case <-ctx.Done():
		return ctx.Err()
	case err := <-done:
		return err
	}
}

// transferTo tries the responsive voters in turn. Raft brings each up to date first.
func (c *consensus) transferTo(node string) error {
	err := errors.New("no other voting replica is responding")
	if node != "" {
		err = fmt.Errorf("node %s has no voting replica that has responded recently", node)
	}
	for _, s := range c.responsiveVoters() {
		if string(s.ID) == c.cfg.Replica || node != "" && peer.NodeOf(string(s.ID)) != node {
			continue
		}
		if err = c.raft.LeadershipTransferToServer(s.ID, s.Address).Error(); err == nil || !c.isLeader() {
			return nil
		}
		c.transferFailed.Store(time.Now().UnixNano())
		err = fmt.Errorf("transfer to %s: %w", s.ID, err)
	}
	return err
}
