package group

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// Rows of an erased person are deleted at once; in this replica's files they stand
// until it has swept them: the state is written anew, a snapshot taken of it, and the
// log ends in files that begin later. All of that goes beside the deciding, and what
// is done can be read from the files themselves, also after a restart.

const (
	// eraseEvery is how often a replica sweeps at most, unless it is asked to.
	eraseEvery = 12 * time.Hour
	// eraseSettle is how long it waits for other erasures of the same person.
	eraseSettle = 3 * time.Second
	// eraseAgain is after how long files are swept once more: where somebody was lately
	// is also kept by place, for 13 hours.
	eraseAgain = 15 * state.Hour
	// eraseTell is how often the log goes on while there is nothing to decide: a replica
	// needs that to part with its old files, whenever it comes back.
	eraseTell = 5 * state.Second
	// sweepPoll is how often it looks whether the log has gone on.
	sweepPoll = 100 * time.Millisecond
)

// Erasure says how far this replica is with the last erasure. There was none if its
// index is 0.
func (g *Group) Erasure() (e connectors.Erasure, err error) {
	var swept state.Swept
	var unsaid, erasing bool
	_, err = g.read(func() error {
		e.Index, e.Erased = g.core.Erased()
		swept = g.store.Swept()
		erasing = e.Index != 0 && g.core.Erasing()
		unsaid = e.Index > swept.From && g.core.Unsaid(e.Index, e.Erased)
		return nil
	})
	if err != nil || e.Index == 0 {
		e.State = connectors.ErasureNone
		return e, err
	}
	bases, err := g.log.Bases()
	if err != nil {
		return e, err
	}
	remains, err := g.cfg.Remains(swept.At, false)
	newest, _ := g.snaps.Newest()
	again := e.Erased + eraseAgain
	switch {
	case g.sweeping.Load(), g.copiedUpTo(swept.To):
		e.State = connectors.ErasureSweeping
	case erasing:
		e.State = connectors.ErasureUndelivered
	case swept.At < again && again < state.TimeOf(time.Now()):
		e.State = connectors.ErasurePending
	case swept.From >= e.Index && newest >= swept.To && bases[0] > e.Index && !g.snaps.Replaced() && !remains:
		e.State, e.Done = connectors.ErasureDone, swept.At
	case unsaid:
		e.State = connectors.ErasureUndelivered
	default:
		e.State = connectors.ErasurePending
	}
	return e, err
}

// SweepSoon has this replica finish what erasures there were without waiting for more.
// Replicas that sweep wait for the log's next record: whichever leads sees to it, though
// there be nothing to decide.
func (g *Group) SweepSoon() {
	g.hurried.Store(true)
	g.goOn.Store(true)
}

// erase sweeps this replica's files after erasures.
func (g *Group) erase(ctx context.Context) {
	tick := time.NewTicker(markEvery)
	defer tick.Stop()
	var since time.Time // when something was found to do
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.failed:
			return
		case <-tick.C:
		}
		e, err := g.Erasure()
		switch {
		case err == nil && (e.State == connectors.ErasureNone || e.State == connectors.ErasureDone):
			since = time.Time{}
			g.hurried.Store(false)
			continue
		case since.IsZero():
			since = time.Now()
			g.call(func(t *tenure) { t.machines.Proposer.Tell(eraseTell) }) // if it leads
		}
		if err == nil && e.State == connectors.ErasurePending && time.Since(since) >= eraseSettle && g.maySweep() {
			err = g.sweep(ctx)
			since = time.Time{}
		}
		if err != nil && ctx.Err() == nil && !g.stopped() {
			g.cfg.Log.Warn("files are not swept after an erasure; it is tried again", "group", g.cfg.Core.Group, "err", err)
		}
	}
}

// maySweep says whether it is time to: each sweep reads and writes the whole state.
func (g *Group) maySweep() bool {
	due := g.hurried.Load()
	_, err := g.read(func() error {
		due = due || time.Since(g.store.Swept().At.Wall()) >= eraseEvery
		return nil
	})
	return err == nil && due && !g.halted.Load()
}

// sweep writes this replica's files anew, without what was deleted.
func (g *Group) sweep(ctx context.Context) error {
	g.reading.Lock() // which makes copies
	defer g.reading.Unlock()
	g.sweeping.Store(true)
	defer g.sweeping.Store(false)
	if _, err := g.cfg.Remains(0, true); err != nil {
		return err
	}
	g.mu.Lock()
	store := g.store
	g.mu.Unlock()
	if store == nil {
		return errors.New("a snapshot is being installed")
	}
	last, err := g.log.LastIndex()
	if err != nil {
		return err
	}
	if err := store.Sweep(ctx); err != nil {
		return err
	}
	base, err := g.turnLog(ctx, last)
	if err != nil {
		return err
	}
	return g.dropBefore(ctx, base, max(base-1, store.Swept().To))
}

// turnLog has the log go on in a new file, and says where that begins: behind an
// index that was the last.
func (g *Group) turnLog(ctx context.Context, last uint64) (base uint64, err error) {
	g.log.Turn()
	g.goOn.Store(true)
	err = g.poll(ctx, func() (bool, error) {
		bases, err := g.log.Bases()
		if err != nil {
			return false, err
		}
		base = bases[len(bases)-1]
		return base > last, nil
	})
	return base, err
}

// dropBefore takes a snapshot at an index or later, and deletes the log before base.
// Followers are behind that by now, or get the snapshot.
func (g *Group) dropBefore(ctx context.Context, base, index uint64) error {
	err := g.poll(ctx, func() (bool, error) {
		if g.appliedIndex.Load() < index {
			return false, nil
		}
		err := g.Snapshot()
		newest, _ := g.snaps.Newest()
		return newest >= index, err
	})
	if err != nil {
		return err
	}
	first, err := g.log.FirstIndex()
	if err != nil || first >= base {
		return err
	}
	if err := g.records.LogCache.DeleteRange(first, base-1); err != nil {
		return fmt.Errorf("delete log before %d: %w", base, err)
	}
	return nil
}

// poll asks again and again until it is so.
func (g *Group) poll(ctx context.Context, done func() (bool, error)) error {
	tick := time.NewTicker(sweepPoll)
	defer tick.Stop()
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		case <-g.failed:
			return g.fault
		}
	}
}
