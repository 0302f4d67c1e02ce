package group

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/internal/lib/wait"
)

// This file moves a group's delivery to a mirror of its Kafka. It works beside a leadership whose delivery has
// stopped, with a sink of its own. That sink has the same transactional ids, so of two switches at once, one is fenced.

const (
	// switchAttempts allows for an output topic that the mirror lacks, which a sink creates after a failed transaction.
	switchAttempts = 3
	// deliveryPoll is how often a command looks at the state of delivery.
	deliveryPoll = 20 * time.Millisecond
	// openTimeout is how long a switch waits for a leader's attempts to open its sink.
	openTimeout = 30 * time.Second
)

// AwaitsSwitch waits until delivery either works, or has stopped in a way that [Group.SwitchOutput] resolves.
func (g *Group) AwaitsSwitch(ctx context.Context) (awaits bool, err error) {
	for began := time.Now(); ; {
		var now leader.DeliveryState
		var reason string
		var isLost bool
		leads, err := g.awaitCall(ctx, func(l *leadership) {
			d := l.machines.Delivery
			now, reason, isLost = d.State(), d.StateReason(), d.AwaitsSwitch()
			if l.switched { // the leadership is ending, and the next one will open the sink
				now, isLost = leader.Closed, false
			}
		})
		switch {
		case !leads:
			return false, cmp.Or(err, ErrNotLeader)
		case isLost, now == leader.Ready, now == leader.Sending:
			return isLost, nil
		case now == leader.Stopped, time.Since(began) > openTimeout:
			return false, fmt.Errorf("delivery fails for a reason that a switch does not resolve: %s: %s", now, reason)
		}
		if !wait.Sleep(ctx, deliveryPoll) {
			return false, ctx.Err()
		}
	}
}

// OutputSwitch says what [Group.SwitchOutput] is to do.
type OutputSwitch struct {
	Resend []string // aliases of topics whose delivered records are resent, besides those that the plan names
	DryRun bool     // only compare
	// Only, if set, resends just these shards' records, up to these numbers, and does not resume delivery.
	Only []ShardNumber
}

// SwitchOutput resends what the mirror lacks, and then resumes delivery there. It does nothing unless
// [Group.AwaitsSwitch].
func (g *Group) SwitchOutput(ctx context.Context, q OutputSwitch) (found OutputComparison, err error) {
	rs := &resender{cfg: g.cfg, resend: q.Resend, only: q.Only}
	var start leader.Start
	var binding core.KafkaBinding
	if _, err := g.queryCore(ctx, connectors.Linearizable, func(c *core.Core) error {
		start, binding, rs.last = leader.ReadStart(c), core.KafkaBindingOf(c), c.LastPosition()
		rs.horizon = core.ResendHorizonOf(c)
		return nil
	}); err != nil {
		return found, err
	}
	// If another switch was recorded before that read, delivery may be sending the pending records.
	if awaits, err := g.AwaitsSwitch(ctx); err != nil || !awaits {
		return found, err
	}
	rs.pending, rs.moved = start.Pending, start.Moved
	if rs.view, err = g.OpenView(ctx, connectors.Linearizable); err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, rs.view.Close()) }()
	if rs.sink, err = g.cfg.NewSink(); err != nil {
		return found, err
	}
	defer rs.sink.Close()
	if q.DryRun {
		found, _, err = rs.compareMirror(ctx)
		return found, err
	}
	change := &core.KafkaSwitch{Number: binding.Switches + 1}
	if change.Cluster, err = identifyCluster(ctx, rs.sink); err != nil {
		return found, err
	}
	if found, change.Progress, err = rs.fillMirror(ctx, start.Progress); err != nil || q.Only != nil {
		return found, err
	}
	for _, t := range found.Topics { // the command's caller may be gone, and a repeated command compares nothing
		if t.Resent+t.Missing > 0 {
			g.cfg.Log.Warn("the new Kafka cluster lacked output records", "topic", t.Topic, "resent", t.Resent,
				"not_resent", t.Missing, "from", t.From.String(), "until", t.Until.String())
		}
	}
	return found, g.recordSwitch(ctx, change, start.Outboxes)
}

// recordSwitch acknowledges the outboxes to their ends, in the entry of the switch. It returns when the leadership has
// ended, as it does after that entry.
func (g *Group) recordSwitch(ctx context.Context, change *core.KafkaSwitch, outboxes []leader.Outbox) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	control := &core.Control{ID: rand.Text(), Kind: core.ControlSwitch, Kafka: change}
	before, _ := g.LeadershipID()
	reply, err := g.awaitOutcome(ctx, control.ID, byClient, func(l *leadership) {
		for _, outbox := range outboxes {
			l.machines.Proposer.QueueAck(core.Ack{Shard: outbox.Shard, Through: outbox.End})
		}
		l.machines.Proposer.QueueControl(control)
	})
	if err != nil {
		return err
	}
	if reply.Outcome != core.OutcomeApplied {
		return fmt.Errorf("the switch was rejected: %s; run the command again", reply.Code)
	}
	g.cfg.Log.Info("delivery switched to another Kafka cluster by command", "cluster_id", change.Cluster)
	return g.pollUntil(ctx, deliveryPoll, func() (bool, error) {
		now, _ := g.LeadershipID()
		return now != before, nil
	})
}

// fillMirror fences earlier producers, begins a new round of progress, and sends the missing records. It returns the
// first comparison, which saw everything that was missing, and the offset from which to read progress.
func (rs *resender) fillMirror(ctx context.Context, oldProgress int64) (first OutputComparison, progress int64, err error) {
	keeper, ok := rs.sink.(connectors.ProgressKeeper)
	if !ok {
		return first, 0, errors.New("this program's sink cannot reset its progress")
	}
	for attempt := 1; ; attempt++ {
		if progress, _, err = keeper.Repair(ctx, oldProgress, nil, 0); err != nil {
			return first, 0, err
		}
		comparison, toSend, err := rs.compareMirror(ctx)
		if err != nil {
			return first, 0, err
		}
		if attempt == 1 {
			first = comparison
		}
		err = rs.sendRecords(ctx, toSend)
		if err == nil || attempt == switchAttempts || errors.Is(err, connectors.ErrFenced) {
			return first, progress, err
		}
	}
}
