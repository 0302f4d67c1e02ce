package backtest

import (
	"context"
	"fmt"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// This file is the half of [cluster] that puts the messages of each [lane] into entries.

func (c *cluster) ensureLane(from, to state.Shard) *lane {
	id := laneID{from, to}
	l := c.lanes[id]
	if l == nil {
		l = &lane{laneID: id}
		c.lanes[id] = l
	}
	return l
}

// loadLanes takes over the messages that are under way at the fork. Each is its own counterpart.
func (c *cluster) loadLanes() {
	for _, g := range c.groups {
		g.core.VisitPendingMessages(func(m core.LaneOut) bool {
			c.ensureLane(m.From, m.To).noteRecorded(m)
			c.sendMessage(g, m)
			return true
		})
	}
	for _, l := range c.lanes { // each on its own: the order of the map does not matter
		if receiver := c.findOwner(l.to); receiver != nil {
			l.skipTo(receiver.core.Causes().LaneApplied(l.from, l.to))
		}
	}
}

func (c *cluster) noteHistoryLanes() {
	for _, before := range c.history.applied {
		c.ensureLane(state.Shard(before.From), state.Shard(before.To)).skipTo(before.Through)
	}
	for _, after := range c.history.out.LaneAcks {
		c.ensureLane(state.Shard(after.From), state.Shard(after.To)).reached = after.Through
	}
	for _, m := range c.history.out.Lanes {
		c.ensureLane(m.From, m.To).noteRecorded(m)
	}
}

func (c *cluster) noteOwnLanes(g *group, out *core.Output) {
	for _, ack := range out.LaneAcks {
		l := c.ensureLane(state.Shard(ack.From), state.Shard(ack.To))
		l.dropWaiting(int(ack.Through - l.received))
		l.received = ack.Through
		c.markIfUnsettled(l)
	}
	for _, m := range out.Lanes {
		c.sendMessage(g, m)
	}
}

func (c *cluster) sendMessage(sender *group, m core.LaneOut) {
	l := c.ensureLane(m.From, m.To)
	l.sentAt, l.level = sender.core.LogTime(), sender.core.Level()
	l.sendMessage(m)
	c.markIfUnsettled(l)
}

func (c *cluster) markIfUnsettled(l *lane) {
	if !l.isUnsettled && l.hasDue() {
		l.isUnsettled = true
		c.unsettled = append(c.unsettled, l)
	}
}

// translateLane returns the trial's messages that arrive with a batch of history's, or nil.
func (c *cluster) translateLane(receiver *group, recorded *core.Lane) (*core.Lane, error) {
	l := c.ensureLane(state.Shard(recorded.From), state.Shard(recorded.To))
	if !c.history.isCurrent(recorded) || recorded.First > l.applied+1 {
		return nil, nil // history dropped it
	}
	if c.history.isPartial {
		l.adoptMessages(recorded)
	}
	l.noteApplied(min(recorded.First+uint64(len(recorded.Messages))-1, l.reached))
	return c.packDue(receiver, l)
}

// translateLaneAck returns the trial's acknowledgement that comes with one of history's, or nil.
func (c *cluster) translateLaneAck(sender *group, recorded *core.LaneAck) *core.LaneAck {
	l := c.ensureLane(state.Shard(recorded.From), state.Shard(recorded.To))
	if recorded.Through > l.sent || c.findOwner(l.from) != sender {
		return nil // history ignored it
	}
	l.skipTo(recorded.Through)
	l.acked = max(l.acked, recorded.Through)
	ack := l.takeAck(sender.core.IsFrozen(l.from))
	c.markIfUnsettled(l)
	return ack
}

// packDue returns a batch of a lane's due messages, or nil. They keep waiting until the receiver has applied them.
func (c *cluster) packDue(receiver *group, l *lane) (*core.Lane, error) {
	due := l.waiting[:l.countDue()]
	if len(due) == 0 {
		return nil, nil
	}
	for i := range due {
		m := &due[i]
		if m.Kind == core.KindBroadcast && c.phase == phasePeriod && c.Override != nil {
			isDropped := c.Override.DropBroadcast(state.TableID(m.Port), m.Key, m.Payload)
			if isDropped {
				m.Port = 0 // a core counts a row of an unknown table, and does not store it
			}
		}
		if m.Payload.Raw == nil && m.Payload.Value != nil { // a receiver gets only what the encoding keeps
			raw, err := receiver.Config.Codec.Append(nil, uint8(l.level), m.Payload.Value)
			if err != nil {
				return nil, fmt.Errorf("encode a message from shard %d to %d: %w", l.from, l.to, err)
			}
			m.Payload = state.Nested{Raw: raw}
		}
	}
	// The numbers are the receiver's. They are not the sender's once either has come from a group that is not replayed.
	l.received = receiver.core.Causes().LaneApplied(l.from, l.to)
	return &core.Lane{Incarnation: receiver.Config.Incarnation, From: uint64(l.from), To: uint64(l.to), First: l.received + 1, Messages: due}, nil
}

// settleLanes delivers and acknowledges, in entries of the trial's own, what is due and was not carried by history's.
func (c *cluster) settleLanes(ctx context.Context) error {
	for len(c.unsettled) > 0 && ctx.Err() == nil {
		lanes := c.unsettled
		c.unsettled = nil
		entries := map[*group]state.Time{}
		for _, l := range lanes {
			if err := c.addDueItems(l, entries); err != nil {
				return err
			}
		}
		for _, g := range c.groups {
			if at, isNeeded := entries[g]; isNeeded {
				c.applyOwnEntry(g, at)
			}
		}
		for _, l := range lanes {
			l.isUnsettled = false
			c.markIfUnsettled(l)
		}
		if len(entries) == 0 {
			break // the rest waits for a move or a raise
		}
	}
	return ctx.Err()
}

// addDueItems adds what is due on a lane to the items of its groups. entries has the log times of the groups that need an entry now.
func (c *cluster) addDueItems(l *lane, entries map[*group]state.Time) error {
	switch receiver := c.findOwner(l.to); {
	case receiver == nil:
		l.dropWaiting(l.countDue())
	case l.countDue() > 0 && receiver.core.ServesShard(l.to) && receiver.core.Level() >= l.level:
		batch, err := c.packDue(receiver, l)
		if err != nil {
			return err
		}
		receiver.items = append(receiver.items, core.Item{Lane: batch})
		entries[receiver] = max(entries[receiver], c.history.limitTime(receiver.Config.Group, l.sentAt))
	}

	sender := c.findOwner(l.from)
	if sender == nil {
		l.unacked = nil
		return nil
	}
	ack := l.takeAck(sender.core.IsFrozen(l.from))
	if ack == nil {
		return nil
	}
	sender.items = append(sender.items, core.Item{LaneAck: ack})
	// The sender's watermarks wait for it. If no other group is there to hear them, it can go with the next entry.
	if len(c.groups) > 1 {
		entries[sender] = max(entries[sender], sender.core.LogTime())
	}
	return nil
}
