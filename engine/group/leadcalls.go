package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// This file has the node's calls to the current leadership. They may come from any goroutine,
// reach the machines only through the inbox or under their mutex, and do nothing unless this replica leads.

// spareBatches holds emptied batches for reuse.
var spareBatches = sync.Pool{New: func() any { return new(leader.Batch) }}

// HandleFetch decodes and takes what was fetched from an input partition. alias is its topic's name in the topology.
// [Group.ProposeFetched] must follow.
func (lp *leadLoop) HandleFetch(d connectors.Decoder, alias string, f *connectors.Fetch) {
	if l := lp.current.Load(); l != nil {
		l.inbox.postBatch(spareBatches.Get().(*leader.Batch).Decode(d, alias, f), f.AsOf)
	}
}

// ProposeFetched ends the fetches of one poll, which can so share an entry.
func (lp *leadLoop) ProposeFetched() {
	if l := lp.current.Load(); l != nil && l.inbox.hasUnattendedBatches() && !l.tryStep() {
		notify(l.inbox.wake)
	}
}

// HandleLane takes messages from a shard of another group.
func (lp *leadLoop) HandleLane(l *core.Lane) {
	lp.postWork(func(w *work) { w.lanes = append(w.lanes, l) })
}

// HandleLaneAck takes another group's acknowledgement of lane messages.
func (lp *leadLoop) HandleLaneAck(a core.LaneAck) {
	lp.postWork(func(w *work) { w.laneAcks = append(w.laneAcks, a) })
}

// SetInputs sets the partitions that the leadership reads, and reports whether there is one.
func (lp *leadLoop) SetInputs(list []Input) bool {
	return lp.postCall(func(l *leadership) { l.inputs.setList(list) })
}

// OpenInputs admits the other topics, once all groups have read the first topics.
func (lp *leadLoop) OpenInputs() bool {
	return lp.postCall(func(l *leadership) { l.machines.Intake.OpenAll() })
}

// FirstTopicsRead reports whether the leadership has opened all inputs and read the first topics
// to their end.
func (lp *leadLoop) FirstTopicsRead(ctx context.Context) (bool, error) {
	var read bool
	leads, err := lp.awaitCall(ctx, func(l *leadership) {
		l.inputs.updateFirstRead()
		read = l.inputs.firstRead
	})
	return leads && read, err
}

// AnswerPace takes a limit from the cluster's [leader.Pacer]. It returns how far the group is, or nil
// unless this replica leads.
func (lp *leadLoop) AnswerPace(ctx context.Context, q leader.PaceRequest) (*leader.PaceAnswer, error) {
	var a leader.PaceAnswer
	if leads, err := lp.awaitCall(ctx, func(l *leadership) { a = l.machines.AnswerPace(&q, l.clock.now()) }); !leads {
		return nil, err
	}
	return &a, nil
}

// Alarms returns the leadership's alarms and the state of its sources.
func (lp *leadLoop) Alarms(ctx context.Context) ([]connectors.Alarm, []SourceStatus, error) {
	var alarms []connectors.Alarm
	var s Status
	if _, err := lp.awaitCall(ctx, func(l *leadership) {
		alarms = l.machines.Alarms(l.clock.now())
		l.fillStatus(&s)
	}); err != nil {
		return nil, nil, err
	}
	return alarms, s.Sources, nil
}

// ErrHoldLost means that a hold of the lanes expired, or that the leader changed.
var ErrHoldLost = errors.New("messages between groups resumed before the snapshot was complete")

// HoldLanes keeps traffic between groups out of this group's log until [Group.ReleaseLanes]
// or the limit, and returns once none is in flight. Everything else goes on.
func (lp *leadLoop) HoldLanes(ctx context.Context, id string, limit time.Duration) error {
	begun := false
	return lp.failure.pollUntil(ctx, 2*time.Millisecond, func() (bool, error) {
		var lasts, complete bool
		leads, err := lp.awaitCall(ctx, func(l *leadership) {
			if !begun {
				l.machines.HoldLanes(id, l.clock.now()+state.Time(limit.Microseconds()))
			}
			lasts, complete = l.machines.HoldStatus(id, l.clock.now())
		})
		switch {
		case !leads:
			return false, cmp.Or(err, ErrNotLeader)
		case !lasts:
			return false, ErrHoldLost
		}
		begun = true
		return complete, nil
	})
}

// ReleaseLanes ends a hold. It returns [ErrHoldLost] if the hold has not lasted until now.
func (g *Group) ReleaseLanes(ctx context.Context, id string) error {
	if err := g.reader.AwaitConsistency(ctx, connectors.Linearizable); err != nil { // a newer leader may have sent something
		return errors.Join(ErrHoldLost, err)
	}
	lasted := false
	_, err := g.leadLoop.awaitCall(ctx, func(l *leadership) { lasted = l.machines.ReleaseLanes(id, l.clock.now()) })
	if err == nil && !lasted {
		return ErrHoldLost
	}
	return err
}

// RepairProgress has the leader check its progress in Kafka and rebuild it if it is lost. It
// waits until delivery resumes, and reports whether a repair was needed.
func (lp *leadLoop) RepairProgress(ctx context.Context) (repaired bool, err error) {
	var asked *leadership
	var before, done int
	var pending, isReplaced bool
	var stopped string
	for {
		leads, err := lp.awaitCall(ctx, func(l *leadership) {
			d := l.machines.Delivery
			if l != asked {
				asked = l
				before, _ = d.RepairStatus()
				l.machines.RequestRepair()
			}
			if done, pending = d.RepairStatus(); d.State() == leader.Stopped {
				stopped, isReplaced = d.StateReason(), d.IsKafkaReplaced()
			}
		})
		switch {
		case !leads:
			return false, cmp.Or(err, connectors.ErrUnavailable)
		case isReplaced: // a repair would hide the gaps of a mirror's output topics
			return false, fmt.Errorf("%s; run 'anabranch cluster switch-kafka --dry-run' instead", stopped)
		case stopped != "":
			return false, fmt.Errorf("delivery is still stopped: %s", stopped)
		case !pending:
			return done > before, nil
		}
		if !wait.Sleep(ctx, 20*time.Millisecond) {
			return false, fmt.Errorf("the repair is still running: %w", ctx.Err())
		}
	}
}
