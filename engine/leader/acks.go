package leader

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

// This file is how the [Proposer] logs acknowledgements, both Kafka's and other groups'. They only trim the outbox and
// the lanes: a leader that lacks them finds the progress in Kafka, and its repeated messages are dropped. An entry for
// each would double the log and its syncs, so they go along with the next entry that is proposed anyway.

// laneAckWithin is how long a lane's acknowledgement waits for another entry. A watermark may wait for one at each of
// its steps between groups. Under the replay clock, groups exchange no watermarks, so this limit does not apply.
const laneAckWithin = 20 * state.Millisecond

// hasAcks reports whether acknowledgements are queued that may enter the log.
func (p *Proposer) hasAcks(now state.Time) bool {
	return len(p.acks) > 0 || len(p.laneAcks) > 0 && !p.isHolding(now)
}

// acksDue reports whether the queued acknowledgements need an entry of their own.
func (p *Proposer) acksDue(now state.Time) bool {
	if !p.hasAcks(now) {
		return false
	}
	within := p.limits.AckWithin
	if len(p.laneAcks) > 0 && !p.isHolding(now) && !p.replay {
		within = min(within, laneAckWithin)
	}
	p.ackBy = earlierDeadline(p.ackBy, now+within)
	return now >= p.ackBy || p.awaitsAcks(now)
}

// awaitsAcks reports whether something can't go on before the queued acknowledgements are applied. A pause and a
// frozen shard wait for an empty outbox and empty lanes. Watermarks wait for lanes, and must keep up with a
// backlog, whose log time runs faster than the clock.
func (p *Proposer) awaitsAcks(now state.Time) bool {
	if p.paused || len(p.frozen) > 0 || len(p.acks) > 0 && p.isOutboxFull() {
		return true
	}
	return len(p.laneAcks) > 0 && !p.isHolding(now) && p.pace.enabled && p.pace.isHeld()
}

// acksPending reports whether Kafka's acknowledgements are queued or in flight.
func (p *Proposer) acksPending() bool { return len(p.acks)+len(p.unapplied) > 0 }

// QueueAck queues an acknowledgement of records that reached Kafka without [Delivery].
func (p *Proposer) QueueAck(a core.Ack) { p.acks = append(p.acks, a) }

// FlushAcks requests an entry if acknowledgements are queued.
func (p *Proposer) FlushAcks() { p.barrier = p.barrier || len(p.acks)+len(p.laneAcks) > 0 }

// gatherAcks puts the queued acknowledgements first in an entry. So a lane that they empty is bypassed by the entry's
// own messages within the group.
func (p *Proposer) gatherAcks(e *core.Entry, now state.Time) {
	if !p.hasAcks(now) {
		return
	}
	items := make([]core.Item, 0, len(p.acks)+len(p.laneAcks)+len(e.Items))
	if len(p.acks) > 0 {
		p.unapplied[e] = p.acks
		items, p.acks = p.appendOutputAcks(items), nil
	}
	if !p.isHolding(now) {
		items, p.laneAcks = appendLaneAcks(items, p.laneAcks), nil
	}
	e.Items, p.ackBy = append(items, e.Items...), 0
}

// appendOutputAcks appends the highest acknowledgement of each shard. They carry the lowest progress offset of all
// unapplied ones, from which the next leader reads: an earlier entry may still fail, and its acknowledgements then
// come after these.
func (p *Proposer) appendOutputAcks(items []core.Item) []core.Item {
	from := int64(math.MaxInt64)
	for _, some := range p.unapplied { // a minimum: the order of the map does not matter
		for i := range some {
			from = min(from, some[i].Progress)
		}
	}
	acks := slices.Clone(p.acks)
	slices.SortFunc(acks, func(a, b core.Ack) int {
		return cmp.Or(cmp.Compare(a.Shard, b.Shard), cmp.Compare(b.Through, a.Through))
	})
	acks = slices.CompactFunc(acks, func(a, b core.Ack) bool { return a.Shard == b.Shard })
	for i := range acks {
		acks[i].Progress = from
		items = append(items, core.Item{Ack: &acks[i]})
	}
	return items
}

// appendLaneAcks appends the highest acknowledgement of each lane. It reorders acks, and the items point into it.
func appendLaneAcks(items []core.Item, acks []core.LaneAck) []core.Item {
	slices.SortFunc(acks, func(a, b core.LaneAck) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To), cmp.Compare(b.Through, a.Through))
	})
	acks = slices.CompactFunc(acks, func(a, b core.LaneAck) bool { return a.From == b.From && a.To == b.To })
	for i := range acks {
		items = append(items, core.Item{LaneAck: &acks[i]})
	}
	return items
}
