package group

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
)

// leadLoop runs one [leadership] after the other, whenever Raft makes this replica leader,
// and is how other goroutines reach the current one.
//
// A leadership starts only after an entry of its term is applied, and never while the group
// is halted. It starts and ends between two entries, so it sees every entry after its start.
type leadLoop struct {
	cfg       *Config
	failure   *failure
	replica   *replica
	consensus *consensus
	replies   *replies
	runBeside func(context.Context, connectors.Sink) // runs during each leadership, until its context ends

	current     atomic.Pointer[leadership] // written under the apply mutex
	entryWanted atomic.Bool                // see requestEntry
	readOnly    atomic.Bool                // see readonly.go

	// The last leadership's term and time, from which another of the same term resumes. Owned
	// by the loop's goroutine.
	lastTerm  uint64
	lastClock clock
}

var errLeadershipLost = errors.New("not leader any more")

// leadRetryAfter is the pause after a leadership that ended with an error.
const leadRetryAfter = 20 * time.Millisecond

func (lp *leadLoop) runLeaderships(ctx context.Context) {
	running := func() bool { return ctx.Err() == nil && !lp.failure.isStopped() }
	for running() {
		var retry <-chan time.Time
		if lp.consensus.isLeader() {
			err := lp.runLeadership(ctx)
			lp.cfg.Changed()
			if err == nil || !running() {
				continue
			}
			lp.cfg.Log.Info("leadership ended", "err", err)
			retry = time.After(leadRetryAfter)
		}
		select {
		case <-ctx.Done():
		case <-lp.failure.done:
		case <-lp.consensus.raft.LeaderCh():
		case <-retry:
		}
	}
}

// runLeadership leads until the term or ctx ends or the group halts, and returns the reason.
func (lp *leadLoop) runLeadership(ctx context.Context) error {
	term := lp.consensus.raft.CurrentTerm()
	if err := lp.consensus.awaitBarrier(ctx); err != nil {
		return err
	}
	if err := lp.cfg.MayServe(ctx); err != nil {
		return err
	}
	clock := newClock(lp.cfg.Wall())
	if term != lp.consensus.raft.CurrentTerm() {
		return errLeadershipLost // even if it was elected again
	}
	if lp.replica.Halted() {
		return lp.waitWhileHalted(ctx)
	}
	l, err := lp.beginLeadership(term, clock)
	if err != nil {
		return err
	}
	leading, stopBeside := context.WithCancel(ctx)
	lp.consensus.tasks.Go(func() { lp.runBeside(leading, l.sink.sink) })
	err = l.driveMachines(ctx)
	stopBeside()
	lp.lastTerm, lp.lastClock = term, newClock(l.machines.ResumeTime(clock.now()).Wall())
	if ctx.Err() != nil {
		l.finishInFlight()
	}
	lp.replica.betweenEntries(func() { lp.current.Store(nil) })
	lp.replies.abandonAll()
	l.close()
	return err
}

func (lp *leadLoop) beginLeadership(term uint64, clock clock) (*leadership, error) {
	sink, err := lp.cfg.NewSink()
	if err != nil {
		lp.failure.stopReplica("sink", fmt.Errorf("sink: %w", err))
		return nil, err
	}
	l := &leadership{
		cfg: lp.cfg, failure: lp.failure, replica: lp.replica, raft: lp.consensus.raft, entryWanted: &lp.entryWanted, readOnlyWanted: &lp.readOnly,
		term: term, clock: clock, inbox: newInbox(), sink: newSinkWorker(lp.cfg, sink),
		futures: make(chan raft.ApplyFuture, maxFutures),
	}
	_, err = lp.replica.readState(func(c *core.Core, _ Store) {
		start := leader.ReadStart(c) // may read the outbox from disk
		if start.Now = clock.now(); lp.lastTerm == term {
			start.Resume = lp.lastClock.now()
		}
		l.startMachines(newLeaderConfig(lp.cfg, c, sink), start)
		l.kafka = newKafkaBinder(lp.cfg, c, l.sink)
		lp.current.Store(l)
	})
	if err != nil { // a fault, or another leader's snapshot is being installed
		sink.Close()
		return nil, err
	}
	lp.consensus.tasks.Go(l.watchFutures)
	l.sink.start(l.inbox)
	lp.cfg.Metrics.CountElection()
	lp.cfg.Changed()
	return l, nil
}

// waitWhileHalted proposes nothing: only a skip may enter the log of a halted group.
func (lp *leadLoop) waitWhileHalted(ctx context.Context) error {
	for lp.replica.Halted() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-lp.failure.done:
			return lp.failure.Err()
		case leads := <-lp.consensus.raft.LeaderCh():
			if !leads {
				return errLeadershipLost
			}
		case <-lp.replica.haltChanged:
		}
	}
	return nil
}

// Leading reports whether this replica leads and serves.
func (lp *leadLoop) Leading() bool { return lp.current.Load() != nil }

// LeadershipID returns the id of this replica's current leadership, if there is one.
func (lp *leadLoop) LeadershipID() (id uint64, leads bool) {
	if l := lp.current.Load(); l != nil {
		return l.inbox.id, true
	}
	return 0, false
}

// requestEntry has the current or next leadership propose an entry, even an empty one.
func (lp *leadLoop) requestEntry() { lp.entryWanted.Store(true) }

// takeProposal returns the current leadership's proposal with a tag, or nil.
func (lp *leadLoop) takeProposal(tag []byte) *proposal {
	if l := lp.current.Load(); l != nil {
		return l.inbox.takeProposal(tag)
	}
	return nil
}

func (lp *leadLoop) postApplied(a appliedEntry) {
	if l := lp.current.Load(); l != nil {
		l.inbox.postApplied(a)
	}
}

// postWork adds to the current leadership's inbox, and reports whether there is one.
func (lp *leadLoop) postWork(add func(w *work)) bool {
	l := lp.current.Load()
	if l != nil {
		l.inbox.postWork(add)
	}
	return l != nil
}

// postCall has fn run on the loop soon, and reports whether there is a leadership.
func (lp *leadLoop) postCall(fn func(l *leadership)) bool {
	return lp.postWork(func(w *work) { w.calls = append(w.calls, fn) })
}

// awaitCall runs fn on the loop and waits for it. It reports whether there was a leadership
// to run it. After an error fn may still run, so the caller must not read what fn writes.
func (lp *leadLoop) awaitCall(ctx context.Context, fn func(l *leadership)) (leads bool, err error) {
	l := lp.current.Load()
	if l == nil {
		return false, nil
	}
	done := make(chan struct{}, 1)
	l.inbox.postWork(func(w *work) {
		w.calls = append(w.calls, func(l *leadership) {
			fn(l)
			notify(done)
		})
	})
	select {
	case <-done:
		return true, nil
	case <-l.sink.done: // the leadership has ended, and reads its inbox no more
		return len(done) > 0, nil
	case <-ctx.Done():
		return false, ctx.Err()
	}
}
