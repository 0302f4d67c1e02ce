package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Group is one Raft group on this node. It has no state of its own: its API is the
// exported methods of the embedded parts, and it only opens, runs and closes them.
type Group struct {
	*failure
	*replica
	*configuration
	*consensus
	*membership
	*leadLoop
	*requests
	*reader
	*republisher
	*snapshotter
	*backups
	*eraser
	*spool

	cfg      *Config
	storage  *storage
	scrubber *scrubber
	watchdog *watchdog
	failover *failover
	blockage *blockage
	fsm      *fsm
}

// Open opens a group's log, snapshots and state. Nothing runs before [Group.Run]; a group
// that is not run must be closed. After [ErrDamaged] this replica must be replaced.
func Open(cfg Config) (*Group, error) {
	cfg = cfg.withDefaults()
	cfg.Log = cfg.Log.With("group", cfg.Core.Group)
	g := assembleGroup(&cfg)
	if err := g.openFiles(); err != nil {
		// No damage note is written: the next Open finds the same damage, unless good files
		// were put back.
		return nil, fmt.Errorf("group %d: %w", cfg.Core.Group, classifyFault(errors.Join(err, g.Close())))
	}
	return g, nil
}

func assembleGroup(cfg *Config) *Group {
	f, replies := newFailure(cfg), &replies{max: cfg.MaxRequests}
	g := &Group{cfg: cfg, failure: f}
	g.storage = &storage{cfg: cfg, failure: f}
	g.replica = newReplica(cfg, f, g.storage)
	g.configuration = &configuration{}
	g.consensus = &consensus{starting: make(chan struct{}), cfg: cfg, failure: f, storage: g.storage, applied: g.replica.applied}
	g.membership = &membership{cfg: cfg, configuration: g.configuration, consensus: g.consensus, applied: g.replica.applied}
	g.storage.isFillingReplica = g.membership.isFillingReplica
	g.leadLoop = &leadLoop{cfg: cfg, failure: f, replica: g.replica, consensus: g.consensus, replies: replies}
	g.requests = &requests{cfg: cfg, failure: f, replica: g.replica, consensus: g.consensus, lead: g.leadLoop, replies: replies}
	g.reader = &reader{failure: f, replica: g.replica, consensus: g.consensus, lead: g.leadLoop, checks: leaderChecks{consensus: g.consensus}}
	g.republisher = &republisher{cfg: cfg, replica: g.replica, lead: g.leadLoop, requests: g.requests, reader: g.reader,
		wake: make(chan struct{}, 1), problems: map[string]republishProblem{}}
	g.leadLoop.runBeside = g.republisher.republishWhileLeading
	g.snapshotter = &snapshotter{cfg: cfg, failure: f, storage: g.storage, replica: g.replica, consensus: g.consensus,
		turn: make(chan struct{}, 1)}
	g.backups = &backups{cfg: cfg, replica: g.replica, consensus: g.consensus, byID: map[string]*backup{}}
	g.scrubber = &scrubber{cfg: cfg, failure: f, storage: g.storage, replica: g.replica, snapshotter: g.snapshotter}
	g.spool = &spool{cfg: cfg, failure: f, storage: g.storage, consensus: g.consensus}
	g.eraser = &eraser{cfg: cfg, failure: f, storage: g.storage, replica: g.replica, lead: g.leadLoop,
		snapshotter: g.snapshotter, backups: g.backups, spool: g.spool, scrubLock: &g.scrubber.mu}
	g.watchdog = &watchdog{cfg: cfg, failure: f, storage: g.storage, consensus: g.consensus}
	g.failover = &failover{cfg: cfg, failure: f, consensus: g.consensus}
	g.blockage = &blockage{cfg: cfg, failure: f, consensus: g.consensus}
	batches := &batcher{every: cfg.applyEvery, applied: g.replica.applied,
		following: g.consensus.isFollower, committed: g.consensus.CommitIndex}
	g.consensus.noteEntries = batches.noteEntries
	g.fsm = &fsm{cfg: cfg, failure: f, storage: g.storage, replica: g.replica, configuration: g.configuration,
		batcher: batches, lead: g.leadLoop, snapshotter: g.snapshotter, replies: replies}
	return g
}

func (g *Group) openFiles() error {
	g.cfg.Opening("reading its snapshot and log")
	if err := g.storage.openSnapshots(); err != nil {
		return err
	}
	g.storage.snapshots.SetVerifier(func(dir string) error { return g.scrubber.scrubCopy(context.Background(), dir, 0) })
	g.configuration.setIfNewer(g.storage.snapshots.Configuration())
	if err := g.storage.openLog(); err != nil {
		return err
	}
	g.cfg.Opening("reading its state")
	if err := g.replica.openState(); err != nil {
		return err
	}
	return g.storage.prepareLog(g.replica.openedAt.Load())
}

// Run serves until ctx ends or a fault stops the replica, and closes the group. It returns
// the fault, or nil after an orderly stop.
func (g *Group) Run(ctx context.Context) error {
	g.replica.startWriter()
	err := g.consensus.startRaft(g.fsm, g.configuration, g.replica.Level)
	if err == nil {
		g.runLoops(ctx)
		err = g.consensus.stopRaft(!g.watchdog.stalled.Load())
	}
	if err = errors.Join(err, g.Close()); err != nil {
		err = fmt.Errorf("group %d: %w", g.cfg.Core.Group, classifyFault(err))
		g.failure.writeDamageNote(err)
	}
	return err
}

func (g *Group) runLoops(ctx context.Context) {
	var loops sync.WaitGroup
	defer loops.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	loops.Go(func() { g.leadLoop.runLeaderships(ctx) })
	loops.Go(func() { g.runHousekeeping(ctx) })
	loops.Go(func() { g.watchdog.watchDisk(ctx) })
	loops.Go(func() { g.scrubber.scrubPeriodically(ctx) })
	loops.Go(func() { g.scrubber.scrubOnFailedInstall(ctx, g.consensus.transport.installFailed) })
	loops.Go(func() { g.failover.watchLeader(ctx) })
	loops.Go(func() { g.blockage.watchCommits(ctx) })
	loops.Go(func() { g.eraser.sweepWhenDue(ctx) })
	select {
	case <-ctx.Done():
	case <-g.failure.done:
		g.replica.applied.wakeWaiters()
		g.failure.writeDamageNote(g.Err())
	}
}

const housekeepingEvery = time.Second

func (g *Group) runHousekeeping(ctx context.Context) {
	lastSnapshot := g.storage.snapshotIndex()
	for range receiveAll(ctx, g.failure, time.Tick(housekeepingEvery)) {
		if err := g.storage.log.MarkCommitted(g.CommitIndex()); err != nil {
			g.failure.stopReplica("log", fmt.Errorf("log mark: %w", err))
			return
		}
		g.backups.dropUnused()
		g.failure.warnUnlessStopping(ctx, "cannot delete archived log entries", g.spool.trimLog())
		if err := g.consensus.endSoloTimeouts(); err != nil {
			g.cfg.Log.Warn("cannot adjust the Raft timeouts of a group that had one voter", "err", err)
		}
		if g.snapshotter.isDue(lastSnapshot) {
			g.failure.warnUnlessStopping(ctx, "cannot take a snapshot", g.TakeSnapshot()) // the log only grows longer
			lastSnapshot = g.storage.snapshotIndex()
		}
	}
}

// ReadStateIndex is [replica.ReadStateIndex] for a follower's read. That follower may be a spare one, so the
// leader stops gathering entries for it.
func (g *Group) ReadStateIndex() (index uint64, err error) {
	if g.consensus.started.Load() {
		g.consensus.transport.followerReads.Add(1)
	}
	return g.replica.ReadStateIndex()
}

// Close releases a group that was never run. After a fault it returns only that fault,
// since later errors follow from it.
func (g *Group) Close() error {
	g.replica.applied.endWaits()
	committed := g.CommitIndex()
	err := errors.Join(g.consensus.closeTransport(), g.replica.closeState(), g.storage.closeLog(committed))
	return cmp.Or(g.Err(), err)
}
