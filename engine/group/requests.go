package group

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// requests proposes commands and controls for callers, on the leader only, and waits for their
// replies. It changes the state only through the log.
//
// [connectors.ErrUnavailable] and [connectors.ErrOverloaded] mean that nothing was proposed.
// After [connectors.ErrUnknown] the request may or may not be applied.
type requests struct {
	cfg       *Config
	failure   *failure
	replica   *replica
	consensus *consensus
	lead      *leadLoop
	replies   *replies
}

// SubmitEvent proposes an event and waits for its outcome; with answer also for the decision.
// Repeating it with the same source and id is safe.
func (q *requests) SubmitEvent(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	if e.Reject != nil && e.Reject.Code == operators.CodeIgnored && q.replica.Level() < feature.IgnoredEvents {
		// It can't be counted yet, and must not become a dead letter.
		return connectors.Reply{Outcome: core.OutcomeRefused, Code: operators.CodeIgnored}, nil
	}
	if q.lead.IsReadOnly() {
		return connectors.Reply{}, ErrReadOnly
	}
	start := time.Now()
	if l := q.lead.current.Load(); l != nil && planted.Is("group: idempotency key forgotten after a leader change") {
		e.ID = fmt.Sprint(e.ID, "@", l.term)
	}
	// Register before posting, so that a leadership that ends in between tells the waiter.
	waiter := q.replies.addWaiter(replyKey{source: e.Source, id: e.ID}, q.shardOf(&e), byClient)
	if waiter == nil {
		return connectors.Reply{}, connectors.ErrOverloaded
	}
	defer q.replies.removeWaiter(waiter)
	command := pendingCommand{&core.Command{Event: e, Answer: answer}, waiter}
	if !q.lead.postWork(func(w *work) { w.commands = append(w.commands, command) }) {
		return connectors.Reply{}, connectors.ErrUnavailable
	}
	for {
		r, err := waiter.awaitReply(ctx)
		if err != nil {
			return connectors.Reply{}, err
		}
		if r.Outcome == core.OutcomeAnswer { // may come before the outcome, and implies "applied"
			return connectors.Reply{Outcome: core.OutcomeApplied, Decision: r.Answer, Index: r.index}, nil
		}
		q.cfg.Metrics.ObserveDecision(time.Since(start))
		if !answer || r.Outcome != core.OutcomeApplied || r.Answer != "" {
			return connectors.Reply{Outcome: r.Outcome, Code: r.Code, DeadLetter: r.DeadLetter, Detail: r.Detail, Decision: r.Answer, Index: r.index}, nil
		}
	}
}

// shardOf returns the shard of an event's primary key, or noShard.
func (q *requests) shardOf(e *operators.Event) state.Shard {
	input := q.cfg.Core.Plan.Input(e.Type)
	if input == nil || e.Payload.Value == nil {
		return noShard
	}
	return q.cfg.Core.Sharding().ShardOf(input.Key(e.Payload.Value), input.Together)
}

// SubmitControl proposes a control and waits for its outcome.
func (q *requests) SubmitControl(ctx context.Context, c core.Control) (connectors.Reply, error) {
	c.ID = rand.Text()
	by := byClient
	if c.Kind == core.ControlThaw || c.Kind == core.ControlPlaced {
		by = byMover
	}
	return q.awaitOutcome(ctx, c.ID, by, func(l *leadership) { l.machines.Proposer.QueueControl(&c) })
}

// SubmitImport proposes the next piece of a shard that moves here, and waits for the outcome.
func (q *requests) SubmitImport(ctx context.Context, im *core.Import) (connectors.Reply, error) {
	im.ID = rand.Text()
	return q.awaitOutcome(ctx, im.ID, byMover, func(l *leadership) { l.machines.Proposer.QueueMove(core.Item{Import: im}) })
}

// SubmitSweep proposes to delete rows of a shard that has left, and waits for the outcome.
func (q *requests) SubmitSweep(ctx context.Context, s *core.Sweep) (connectors.Reply, error) {
	s.ID = rand.Text()
	return q.awaitOutcome(ctx, s.ID, byMover, func(l *leadership) { l.machines.Proposer.QueueMove(core.Item{Sweep: s}) })
}

// awaitOutcome runs enqueue on the lead loop and waits for the reply with an id.
func (q *requests) awaitOutcome(ctx context.Context, id string, by requester, enqueue func(l *leadership)) (connectors.Reply, error) {
	if q.lead.IsReadOnly() {
		return connectors.Reply{}, ErrReadOnly
	}
	waiter := q.replies.addWaiter(replyKey{control: true, id: id}, noShard, by)
	if waiter == nil {
		return connectors.Reply{}, connectors.ErrOverloaded
	}
	defer q.replies.removeWaiter(waiter)
	if !q.lead.postCall(enqueue) {
		return connectors.Reply{}, connectors.ErrUnavailable
	}
	r, err := waiter.awaitReply(ctx)
	return connectors.Reply{Outcome: r.Outcome, Code: r.Code, DeadLetter: r.DeadLetter, Detail: r.Detail, Index: r.index}, err
}

// RaiseLevel puts a higher feature level in force. The caller must make sure that all replicas
// know the level: one that does not stops.
func (q *requests) RaiseLevel(ctx context.Context, level uint64) error {
	if q.replica.Level() >= level {
		return nil
	}
	r, err := q.SubmitControl(ctx, core.Control{Kind: core.ControlRaise, Level: level})
	if err == nil && r.Outcome != core.OutcomeApplied {
		err = fmt.Errorf("the upgrade to feature level %d was rejected: %s", level, r.Code)
	}
	return err
}

// AcceptClock moves log time to the leader's wall clock, forward or back.
func (q *requests) AcceptClock(ctx context.Context) (from, to state.Time, err error) {
	var was, now state.Time
	var rewind *core.Control
	refusal := connectors.ErrUnavailable // unless a leadership's clock agrees with the wall clock
	if _, err := q.lead.awaitCall(ctx, func(l *leadership) {
		if now = l.clock.now(); !l.clock.hasDiverged(now, q.cfg.Wall) {
			was, rewind, refusal = l.machines.AcceptClock(now)
		}
	}); err != nil {
		return 0, 0, err
	}
	if refusal != nil || rewind == nil {
		return was, now, refusal
	}
	r, err := q.SubmitControl(ctx, *rewind)
	if err == nil && r.Outcome != core.OutcomeApplied {
		err = fmt.Errorf("the request to set log time back was rejected: %s", r.Code)
	}
	return was, now, err
}

// SkipMessage skips the message that halts the group. A halted group has no leadership, so the entry
// goes straight to Raft.
func (q *requests) SkipMessage(ctx context.Context, index, message uint64) error {
	switch halt := peekCore(q.replica, (*core.Core).Halted); {
	case halt == nil:
		return fmt.Errorf("%w: group %d is not halted", connectors.ErrNotFound, q.cfg.Core.Group)
	case halt.Index != index || halt.Message != message:
		return fmt.Errorf("%w: group %d is halted by message %d of entry %d", connectors.ErrNotFound, q.cfg.Core.Group, halt.Message, halt.Index)
	}
	skip := &core.Control{ID: rand.Text(), Kind: core.ControlSkip, Index: index, Message: message}
	waiter := q.replies.addWaiter(replyKey{control: true, id: skip.ID}, noShard, byClient)
	if waiter == nil {
		return connectors.ErrOverloaded
	}
	defer q.replies.removeWaiter(waiter)
	entry := &core.Entry{Level: q.replica.Level(), Items: []core.Item{{Control: skip}}}
	data, err := q.cfg.Core.Codec.Append(nil, uint8(entry.Level), entry)
	if err != nil {
		return fmt.Errorf("encode skip: %w", err)
	}
	refused := make(chan error, 1)
	f := q.consensus.raft.Apply(data, 0)
	q.consensus.tasks.Go(func() {
		if err := f.Error(); err != nil {
			refused <- err
		}
	})
	select {
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", connectors.ErrUnknown, ctx.Err())
	case <-q.failure.done:
		return connectors.ErrUnknown
	case err := <-refused:
		if errors.Is(err, raft.ErrNotLeader) {
			return fmt.Errorf("%w: %w", connectors.ErrUnavailable, err)
		}
		return fmt.Errorf("%w: %w", connectors.ErrUnknown, err)
	case r := <-waiter.ch:
		if r.lost { // a leadership ended meanwhile
			return connectors.ErrUnknown
		}
		return nil
	}
}
