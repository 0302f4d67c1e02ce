package archiver

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
)

// groupLog ships the log of whichever replica of one group is on this node.
type groupLog struct {
	cfg     *config.Config
	slot    *replica.Slot
	pace    *pace
	faults  *faults
	journal *journal

	wasEventful atomic.Bool // since the spool last looked

	mu       sync.Mutex // guards what follows; never held during I/O
	shipped  archive.ShipperStatus
	measured *group.Group // the replica that gauge measures, or nil
	gauge    spoolGauge
	givenUp  uint64 // entries up to it do not fit into the spool; 0 while all do
}

// KeepFrom implements [group.Archiver].
func (l *groupLog) KeepFrom() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(l.shipped.Archived, l.givenUp) + 1
}

// NoteApplied implements [group.Archiver].
func (l *groupLog) NoteApplied(entry *core.Entry, out *core.Output) {
	if !l.wasEventful.Load() && isEventful(entry, out) {
		l.wasEventful.Store(true)
	}
	if len(out.Erasures) > 0 {
		l.journal.appendEntry(l.slot.GroupID(), out)
	}
}

// UploadSoon implements [group.Archiver].
func (l *groupLog) UploadSoon() { l.wasEventful.Store(true) }

func (l *groupLog) shipUntilStopped(ctx context.Context, writer *archive.Writer) {
	source := &replicaLog{}
	shipper := writer.NewShipper(archive.ShipperConfig{
		Group: l.slot.GroupID(), Log: source, Interval: l.pace.interval,
		UploadErasures:     func(ctx context.Context) error { return l.journal.uploadWaiting(ctx, writer) },
		MayHaveLegacyNodes: func() bool { return source.group.Level() < feature.ArchiveMarks },
	})
	var lastStep time.Time
	for pause := time.Duration(0); wait.Sleep(ctx, pause); {
		pause = l.pace.interval / ticksPerInterval
		source.group = l.findRunningReplica()
		switch {
		case source.group == nil:
			l.faults.recordOutcome(task{TaskLog, l.slot.GroupID()}, nil)
		case l.hasWork() || time.Since(lastStep) >= idleEvery*l.pace.interval:
			lastStep = time.Now()
			pause = min(pause, l.runStep(ctx, shipper, l.findRole(source.group)))
		}
	}
	source.group = l.findRunningReplica()
	if source.group != nil {
		l.flushLog(ctx, source.group, shipper)
	}
}

func (l *groupLog) findRunningReplica() *group.Group {
	g := l.slot.Group()
	if g == nil || g.Err() != nil || g.CommitIndex() == 0 {
		return nil
	}
	return g
}

// findRole goes by Raft alone, since the log of a halted group must be archived too.
func (l *groupLog) findRole(g *group.Group) archive.Role {
	// A leader that replays its log is behind the archive, as if it had lost entries.
	if peer.NodeOf(g.Leader()) != l.cfg.ID || g.IsReplaying() {
		return archive.Follower
	}
	if members, _ := g.Members(); len(members) == 1 {
		return archive.SoleLeader
	}
	return archive.Leader
}

func (l *groupLog) hasWork() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.pace.wasBusyWithin(shipFor) || l.shipped.Err != nil || l.shipped.Archived < l.gauge.due
}

// runStep returns how long the shipper has nothing to do.
func (l *groupLog) runStep(ctx context.Context, shipper *archive.Shipper, role archive.Role) time.Duration {
	pause, err := shipper.Step(ctx, time.Now(), role)
	if err != nil {
		l.cfg.Log.Debug("log is not archived", "err", err) // An alarm follows if that lasts.
	}
	status := shipper.Status()
	l.faults.recordOutcome(task{TaskLog, l.slot.GroupID()}, status.Err)
	l.mu.Lock()
	before := l.shipped
	l.shipped = status
	l.mu.Unlock()
	if status.Gaps > before.Gaps {
		l.cfg.Log.Warn("the archive has a gap; a new snapshot will begin a new recovery window",
			"group", l.slot.GroupID(), "before_entry", status.Since)
	}
	return pause
}

func (l *groupLog) flushLog(ctx context.Context, g *group.Group, shipper *archive.Shipper) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer cancel()
	// A replica that is far behind must leave time to upload the entries that it has applied.
	applyCtx, cancelApply := context.WithTimeout(ctx, flushTimeout/3)
	defer cancelApply()
	applyErr := g.AwaitCommitted(applyCtx)
	if err := errors.Join(applyErr, shipper.Flush(ctx, time.Now())); err != nil {
		l.cfg.Log.Warn("the end of the log is not archived yet; "+
			"another node will archive it, or this node after a restart", "err", err)
	}
}

// replicaLog is a replica as an [archive.ReplicaLog].
type replicaLog struct{ group *group.Group }

func (r *replicaLog) Bounds() (first, last uint64, err error) { return r.group.CommittedBounds() }
func (r *replicaLog) ReadEntry(index uint64) ([]byte, error)  { return r.group.ReadCommitted(index) }

func (r *replicaLog) Digests() (list []archive.Digest) {
	for _, d := range r.group.Digests() {
		list = append(list, archive.Digest{Index: d.Index, Sum: d.Sum})
	}
	return list
}
