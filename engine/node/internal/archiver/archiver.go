package archiver

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/engine/node/internal/diskspace"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/roster"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/wait"
)

// Archiver is a node's share in writing the archive.
type Archiver struct {
	cfg *config.Config
	dir *datadir.Directory

	// These are nil without an archive.
	store     *countingStore
	faults    *faults
	pace      *pace
	journal   *journal
	logs      []*groupLog // by group
	spool     *spool
	reports   *reports
	snapshots *snapshots
}

// flushTimeout is how long an orderly stop waits for the store.
const flushTimeout = 3 * time.Second

// New returns the archiver of a node, which need not have an archive.
func New(
	cfg *config.Config, dir *datadir.Directory, disk *diskspace.Gauge, replicas *replica.Set, peers *roster.Peers,
	transport *rpc.Transport,
) *Archiver {
	a := &Archiver{cfg: cfg, dir: dir}
	if cfg.Archive == nil {
		return a
	}
	a.store = &countingStore{Store: cfg.Archive.Store}
	a.faults = &faults{byTask: map[task]fault{}}
	a.pace = &pace{interval: cfg.Archive.Interval}
	a.journal = newJournal(cfg, dir)
	for _, slot := range replicas.Slots() {
		a.logs = append(a.logs, &groupLog{cfg: cfg, slot: slot, pace: a.pace, faults: a.faults, journal: a.journal})
	}
	a.spool = &spool{limitBytes: cfg.Archive.SpoolBytes, disk: disk, pace: a.pace, logs: a.logs}
	a.reports = &reports{peers: peers, transport: transport, pace: a.pace, buildOwnReport: a.buildOwnReport}
	a.snapshots = &snapshots{cfg: cfg, disk: disk, pace: a.pace, faults: a.faults, reports: a.reports}
	return a
}

// ForGroup returns what a group's replica calls, or nil without an archive.
func (a *Archiver) ForGroup(id int) group.Archiver {
	if a.cfg.Archive == nil {
		return nil
	}
	return a.logs[id]
}

// Run archives until ctx ends, and then uploads what is left. The node must be a member, and its replicas
// should run until Run returns. A failing store is no error, but shows in [Archiver.ReadHealth].
func (a *Archiver) Run(ctx context.Context, cluster connectors.Snapshots) error {
	if a.cfg.Archive == nil {
		return nil
	}
	writer, err := a.newWriter()
	if err != nil {
		return fmt.Errorf("archive: %w", err)
	}
	var loops sync.WaitGroup
	repeat := func(every time.Duration, step func()) {
		loops.Go(func() {
			for wait.Sleep(ctx, every) {
				step()
			}
		})
	}
	interval := a.cfg.Archive.Interval
	repeat(interval/ticksPerInterval, a.spool.measureAndLimit)
	repeat(interval/ticksPerInterval, a.journal.syncFile)
	repeat(interval, func() { a.faults.recordOutcome(task{kind: TaskErasures}, a.journal.uploadWaiting(ctx, writer)) })
	repeat(interval/2, func() { a.reports.fetchAll(ctx) })
	repeat(interval/2, func() { a.snapshots.uploadIfDue(ctx, writer, cluster) })
	repeat(interval, func() { a.snapshots.pruneIfDue(ctx, writer) })
	for _, l := range a.logs {
		loops.Go(func() { l.shipUntilStopped(ctx, writer) })
	}
	loops.Wait()
	a.journal.syncFile()
	return nil
}

func (a *Archiver) newWriter() (*archive.Writer, error) {
	cfg, identity := a.cfg.Archive.Config, a.dir.Identity()
	cfg.Store = a.store
	return archive.NewWriter(cfg, identity.Origin(), readTimelineID(a.dir))
}

func readTimelineID(dir *datadir.Directory) archive.TimelineID {
	identity := dir.Identity()
	return archive.TimelineID{Incarnation: identity.Incarnation, ClusterID: identity.ClusterID}
}

// countingStore counts the bytes that are written.
type countingStore struct {
	objectstore.Store
	written atomic.Int64
}

// Put implements [objectstore.Store].
func (s *countingStore) Put(ctx context.Context, name string, data []byte) error {
	err := s.Store.Put(ctx, name, data)
	if err == nil {
		s.written.Add(int64(len(data)))
	}
	return err
}
