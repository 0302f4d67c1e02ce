package group

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// eraser removes erased people's data from this replica's files. The core deletes their rows at
// once, but the bytes remain until a sweep has rewritten the state, taken a snapshot of it and
// deleted the older log segments. Entries are applied meanwhile.
//
// It stores no progress: what is done is read from the files, so a restart loses nothing.
type eraser struct {
	cfg         *Config
	failure     *failure
	storage     *storage
	replica     *replica
	lead        *leadLoop
	snapshotter *snapshotter
	backups     *backups
	spool       *spool
	scrubLock   sync.Locker // keeps out scrubs, which copy the old files

	sweeping  atomic.Bool
	requested atomic.Bool // by SweepSoon
}

const (
	// sweepEvery is the least time between unrequested sweeps: each rewrites the whole state.
	sweepEvery = 12 * time.Hour
	// sweepDelay lets further erasures of the same person arrive first.
	sweepDelay = 3 * time.Second
	// sweepPatience is how long a sweep waits for erasures to finish. While new ones keep coming they never all do.
	sweepPatience = time.Hour
	// resweepAfter is when a second sweep follows: a person's recent whereabouts are also kept
	// by location, for 13 hours.
	resweepAfter = 15 * state.Hour
	// eraseKeepAlive is how often an idle group proposes an entry once it has erased a person.
	// A replica needs new entries to drop its old segments, whenever it comes back.
	eraseKeepAlive = 5 * state.Second
	// sweepPoll is how often a sweep looks for those entries.
	sweepPoll = 100 * time.Millisecond
)

// ErasureStatus returns this replica's progress with the last erasure. Index 0 means there was none.
func (e *eraser) ErasureStatus() (s connectors.Erasure, err error) {
	var swept state.Swept
	var undelivered, erasing bool
	isReceiving := e.storage.snapshots.IsReceiving() // first, because a received snapshot is installed next
	applied, err := e.replica.readState(func(c *core.Core, store Store) {
		s.Index, s.Erased = c.LastErasure()
		swept = store.Swept()
		erasing = s.Index != 0 && c.HasUnfinishedErasure()
		undelivered = s.Index > swept.From && c.HasUnacked(s.Index, s.Erased)
	})
	if err != nil || s.Index == 0 {
		s.State = connectors.ErasureNone
		return s, err
	}
	bases, err := e.storage.log.SegmentBases()
	if err != nil {
		return s, err
	}
	remains, err := e.cfg.Remains(swept.At, false)
	snapshot, resweepAt := e.storage.snapshotIndex(), s.Erased+resweepAfter
	switch {
	case e.spool.holdsUpSweep.Load():
		s.State, s.Unreachable = connectors.ErasureSweeping,
			"the replica is waiting up to 30 minutes for its log to be archived"
	case e.sweeping.Load(), e.backups.hasCopyUpTo(swept.To),
		isReceiving, snapshot > applied: // the leader may have taken that snapshot before its own sweep
		s.State = connectors.ErasureSweeping
	case erasing:
		s.State = connectors.ErasureUndelivered
	case swept.At < resweepAt && resweepAt < state.TimeOf(time.Now()):
		s.State = connectors.ErasurePending
	case swept.From >= s.Index && snapshot >= swept.To && bases[0] > s.Index && !e.storage.snapshots.HasObsolete() && !remains:
		s.State, s.Done = connectors.ErasureDone, swept.At
	case undelivered:
		s.State = connectors.ErasureUndelivered
	default:
		s.State = connectors.ErasurePending
	}
	return s, err
}

// SweepSoon has this replica finish pending erasures without waiting for more. A leader also
// proposes the entry that sweeping replicas wait for.
func (e *eraser) SweepSoon() {
	e.requested.Store(true)
	e.lead.requestEntry()
}

func (e *eraser) sweepWhenDue(ctx context.Context) {
	var pendingSince time.Time
	for range receiveAll(ctx, e.failure, time.Tick(housekeepingEvery)) {
		s, err := e.ErasureStatus()
		switch {
		case err == nil && (s.State == connectors.ErasureNone || s.State == connectors.ErasureDone):
			pendingSince = time.Time{}
			e.requested.Store(false)
			continue
		case pendingSince.IsZero():
			pendingSince = time.Now()
			e.lead.postCall(func(l *leadership) { l.machines.Proposer.EnableKeepAlive(eraseKeepAlive) })
		}
		if err == nil && e.isSweepDue(s.State, time.Since(pendingSince)) && e.maySweep() && !e.lead.IsReadOnly() {
			err = e.sweepFiles(ctx)
			pendingSince = time.Time{}
		}
		e.failure.warnUnlessStopping(ctx, "cannot remove erased data from the files; will retry", err)
	}
}

// isSweepDue reports whether a sweep has waited long enough in a state. One that goes ahead of an unfinished erasure
// does not count for it, because its end is recorded as another erasure. Undelivered output has no such end, and is waited for.
func (e *eraser) isSweepDue(erasureState string, waited time.Duration) bool {
	if erasureState != connectors.ErasureUndelivered || waited < sweepPatience {
		return erasureState == connectors.ErasurePending && waited >= sweepDelay
	}
	var erasing bool
	_, err := e.replica.readState(func(c *core.Core, _ Store) { erasing = c.HasUnfinishedErasure() })
	return err == nil && erasing
}

// maySweep lets a new replica catch up first, unless the sweep was requested: a sweep deletes the log that it needs.
func (e *eraser) maySweep() bool {
	var last state.Swept
	_, err := e.replica.readState(func(_ *core.Core, store Store) { last = store.Swept() })
	return err == nil && !e.replica.Halted() && (e.requested.Load() || time.Since(last.At.Wall()) >= sweepEvery && !e.storage.isFillingReplica())
}

// sweepFiles rewrites this replica's files without the deleted rows.
func (e *eraser) sweepFiles(ctx context.Context) error {
	e.sweeping.Store(true)
	defer e.sweeping.Store(false)
	base, err := e.sweepState(ctx)
	if err != nil {
		return err
	}
	if err := e.spool.awaitArchived(ctx, base); err != nil {
		return err
	}
	return e.storage.logStore.purgeBefore(base)
}

// sweepState rewrites the state and its snapshot, and returns the index before which the log must go.
func (e *eraser) sweepState(ctx context.Context) (base uint64, err error) {
	e.scrubLock.Lock()
	defer e.scrubLock.Unlock()
	if _, err := e.cfg.Remains(0, true); err != nil {
		return 0, err
	}
	store := e.replica.currentStore()
	if store == nil {
		return 0, errors.New("a snapshot is being installed")
	}
	last, err := e.storage.log.LastIndex()
	if err != nil {
		return 0, err
	}
	if err := store.Sweep(ctx); err != nil {
		return 0, err
	}
	base, err = e.rotateLog(ctx, last)
	if err != nil {
		return 0, err
	}
	return base, e.snapshotThrough(ctx, max(base-1, store.Swept().To))
}

// rotateLog waits for a new segment that begins after an index, and returns its first index.
func (e *eraser) rotateLog(ctx context.Context, after uint64) (base uint64, err error) {
	e.storage.log.RotateSegment()
	e.lead.requestEntry()
	err = e.failure.pollUntil(ctx, sweepPoll, func() (bool, error) {
		bases, err := e.storage.log.SegmentBases()
		if err != nil {
			return false, err
		}
		base = bases[len(bases)-1]
		return base > after, nil
	})
	return base, err
}

// snapshotThrough takes a snapshot at an index or later.
func (e *eraser) snapshotThrough(ctx context.Context, index uint64) error {
	return e.failure.pollUntil(ctx, sweepPoll, func() (bool, error) {
		if e.replica.applied.Load() < index {
			return false, nil
		}
		err := e.snapshotter.TakeSnapshot()
		return e.storage.snapshotIndex() >= index, err
	})
}
