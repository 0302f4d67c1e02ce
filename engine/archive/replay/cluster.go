package replay

import (
	"context"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// cluster runs the groups of a new incarnation without Raft or Kafka. It writes their entries and carries their lanes.
// What they decide stays in their outboxes, for the restored cluster to deliver.
type cluster struct {
	groups groups
	now    stamp // of the last archived entry
	report *Report
	erased map[erasureName]bool // what its own entries have reported
}

// stamp is the times of a [core.Entry].
type stamp struct{ time, present, reached state.Time }

func stampOf(e *core.Entry) stamp { return stamp{e.Time, e.Present, e.Reached} }

// batchSize bounds the lane messages or erasures of one entry.
const batchSize = 500

func (c *cluster) beginIncarnation(incarnation uint64, delivered []core.Ack) error {
	for _, g := range c.groups {
		g.applied++
		g.core.BeginIncarnation(g.applied, core.LanesContinue)
		g.Config.Incarnation = incarnation
		if err := g.openCore(); err != nil {
			return err
		}
	}
	for _, ack := range delivered {
		if ack.Shard >= c.groups.countShards() {
			return fmt.Errorf("delivered records: there is no shard %d", ack.Shard)
		}
		g := c.groups.findOwner(state.Shard(ack.Shard))
		if _, end := g.core.OutboxRange(state.Shard(ack.Shard)); ack.Through > end {
			return fmt.Errorf("delivered records: the outbox of shard %d ends at record %d, "+
				"but records up to %d were already published", ack.Shard, end, ack.Through)
		}
		c.applyItems(g, 0, core.Item{Ack: &core.Ack{Shard: ack.Shard, Through: ack.Through}})
	}
	return nil
}

// applyItems applies one entry to a group. A time before the group's own leaves that as it is.
func (c *cluster) applyItems(g *group, at state.Time, items ...core.Item) *core.Output {
	return c.applyWith(g.core.Apply, g, at, items)
}

// applyWith skips the messages that halt the group, as its administrator would have to. They become dead letters.
func (c *cluster) applyWith(apply func(uint64, *core.Entry) *core.Output, g *group, at state.Time, items []core.Item) *core.Output {
	applyNext := func(items []core.Item) *core.Output {
		g.applied++
		return apply(g.applied, &core.Entry{Level: g.core.Level(), Time: at, Present: c.now.present, Reached: c.now.reached, Items: items})
	}
	out := applyNext(items)
	for out.Halt != nil {
		c.report.Skipped++
		next := applyNext([]core.Item{{Control: &core.Control{Kind: core.ControlSkip, Index: out.Halt.Index, Message: out.Halt.Message}}})
		out.Halt = next.Halt
		out.Records = append(out.Records, next.Records...)
		out.Replies = append(out.Replies, next.Replies...)
		out.LaneAcks = append(out.LaneAcks, next.LaneAcks...)
		out.Erasures = append(out.Erasures, next.Erasures...)
	}
	for _, e := range out.Erasures {
		c.erased[nameErasure(e)] = true
	}
	for _, record := range out.Records {
		if _, ok := record.Payload.Value.(*operators.DeadLetter); ok {
			c.report.DeadLetters++
		}
	}
	return out
}

// raiseLevel raises all groups at once, so that no lane has to wait for its receiver.
func (c *cluster) raiseLevel(level uint64) {
	for _, g := range c.groups {
		if g.core.Level() < level {
			c.applyItems(g, 0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: level}})
		}
	}
}

// drainLanes carries messages and acknowledgements until all lanes are empty. No shard may be frozen.
func (c *cluster) drainLanes(ctx context.Context) error {
	for busy := true; busy; {
		if err := ctx.Err(); err != nil {
			return err
		}
		busy = false
		for _, g := range c.groups {
			if g.core.LaneMessages() == 0 {
				continue
			}
			busy = true
			if err := c.carryMessages(g); err != nil {
				return err
			}
		}
	}
	return nil
}

// carryMessages delivers a batch of a group's messages, and acknowledges them.
func (c *cluster) carryMessages(from *group) error {
	lanes, err := from.copyMessages()
	if err != nil {
		return fmt.Errorf("group %d: copy lane messages: %w", from.Config.Group, err)
	}
	incoming := make([][]core.Item, len(c.groups))
	for _, it := range lanes {
		id := c.groups.findPlacement(state.Shard(it.Lane.To)).Group
		incoming[id] = append(incoming[id], it)
	}
	var acks []core.Item
	for id, items := range incoming {
		if len(items) == 0 {
			continue
		}
		// The receiver reaches the sender's log time, or the timers that the messages set could be due too early.
		out := c.applyItems(c.groups[id], from.core.LogTime(), items...)
		for i, it := range items {
			if i >= len(out.LaneAcks) || out.LaneAcks[i].Through < it.Lane.First {
				return fmt.Errorf("%w: group %d does not accept message %d from shard %d to %d",
					ErrInconsistent, id, it.Lane.First, it.Lane.From, it.Lane.To)
			}
			acks = append(acks, core.Item{LaneAck: &out.LaneAcks[i]})
		}
	}
	c.applyItems(from, 0, acks...)
	return nil
}

// copyMessages returns a batch of unacknowledged messages. It encodes and decodes them, so that groups share no values.
func (g *group) copyMessages() ([]core.Item, error) {
	var batch, copied core.Entry
	var last *core.Lane
	count := 0
	g.core.VisitPendingMessages(func(m core.LaneOut) bool {
		if last == nil || last.From != uint64(m.From) || last.To != uint64(m.To) {
			last = &core.Lane{Incarnation: g.Config.Incarnation, From: uint64(m.From), To: uint64(m.To), First: m.Number}
			batch.Items = append(batch.Items, core.Item{Lane: last})
		}
		last.Messages = append(last.Messages, *m.Message)
		count++
		return count < batchSize
	})
	encoded, err := g.Config.Codec.Append(nil, uint8(g.core.Level()), &batch)
	if err != nil {
		return nil, err
	}
	err = g.Config.Codec.Decode(encoded, &copied)
	return copied.Items, err
}
