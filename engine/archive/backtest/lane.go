package backtest

import (
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
)

type laneID struct{ from, to state.Shard }

// lane carries a trial's messages from one shard to another, at the pace of history's. Decisions depend on that pace:
// on the order of arrivals, and on whether a lane is empty.
//
// Each message has a pacer, which is the number of a message of history on this lane. It arrives when its pacer did,
// and is acknowledged when its pacer was. The pacer is its counterpart, if history has sent one. Otherwise it is a neighbour,
// which may have arrived long ago, so that the message is due at once. Pacers never fall along a lane.
type lane struct {
	laneID

	// History's numbers. During a step, applied rises to reached item by item.
	sent, applied, reached, acked uint64
	unpaired                      []core.LaneOut // history's messages under way, after the last that has a counterpart

	waiting []core.Message // the trial's that have not arrived
	pacers  []uint64       // of those
	unacked []sentMessage
	pacer   uint64 // of the last message

	sentAt      state.Time // the sender's log time and level at the last message
	level       uint64
	received    uint64 // the receiver's number of the last message that has arrived
	isUnsettled bool
}

type sentMessage struct{ number, pacer uint64 }

// noteRecorded notes a message that history has sent.
func (l *lane) noteRecorded(m core.LaneOut) {
	if before := m.Number - 1; l.sent < before { // the lane has been empty since the fork, or since its sender came
		l.applied, l.acked = before, before
	}
	l.sent = m.Number
	l.unpaired = append(l.unpaired, m)
}

// sendMessage takes a message that the trial has sent.
func (l *lane) sendMessage(m core.LaneOut) {
	i := slices.IndexFunc(l.unpaired, func(recorded core.LaneOut) bool { return isCounterpart(recorded.Message, m.Message) })
	switch {
	case i >= 0:
		l.pacer = l.unpaired[i].Number
		l.unpaired = dropFirst(l.unpaired, i+1)
	case len(l.unpaired) > 0:
		l.pacer = l.unpaired[0].Number
	}
	l.enqueueMessage(m.Message)
	l.unacked = append(l.unacked, sentMessage{m.Number, l.pacer})
}

func isCounterpart(a, b *core.Message) bool {
	return a.Port == b.Port && a.Kind == b.Kind && a.Key == b.Key && a.Cause == b.Cause
}

// adoptMessages takes the new messages of a sender that is not replayed, as they were recorded.
func (l *lane) adoptMessages(recorded *core.Lane) {
	for i := range recorded.Messages {
		if n := recorded.First + uint64(i); n == l.sent+1 && n <= l.reached {
			l.sent, l.acked, l.pacer = n, n, n
			l.enqueueMessage(&recorded.Messages[i])
		}
	}
}

func (l *lane) enqueueMessage(m *core.Message) {
	l.waiting = append(l.waiting, *m)
	l.pacers = append(l.pacers, l.pacer)
}

// noteApplied notes that history's messages up to a number have arrived.
func (l *lane) noteApplied(through uint64) {
	l.applied = max(l.applied, through)
	for len(l.unpaired) > 0 && l.unpaired[0].Number <= l.applied {
		l.unpaired = dropFirst(l.unpaired, 1)
	}
}

// skipTo is noteApplied for messages that arrived before the fork, or in a group that is not replayed. The trial's count as arrived too.
func (l *lane) skipTo(through uint64) {
	if through > l.sent {
		l.sent, l.acked = through, through
	}
	if through > l.applied {
		l.noteApplied(through)
		l.dropWaiting(l.countDue())
	}
}

// countDue counts the waiting messages whose pacers have arrived.
func (l *lane) countDue() int {
	count, _ := slices.BinarySearch(l.pacers, l.applied+1)
	return count
}

func (l *lane) dropWaiting(count int) {
	l.waiting = dropFirst(l.waiting, count)
	l.pacers = dropFirst(l.pacers, count)
}

// takeAck returns the acknowledgement that is due, or nil. A frozen sender gets it even for messages that have not
// arrived, because it must be drained when history's was.
func (l *lane) takeAck(isSenderFrozen bool) *core.LaneAck {
	limit := len(l.unacked) - len(l.waiting)
	if isSenderFrozen {
		limit = len(l.unacked)
	}
	count := 0
	for count < limit && l.unacked[count].pacer <= l.acked {
		count++
	}
	if count == 0 {
		return nil
	}
	ack := &core.LaneAck{From: uint64(l.from), To: uint64(l.to), Through: l.unacked[count-1].number}
	l.unacked = dropFirst(l.unacked, count)
	return ack
}

// hasDue reports whether a message or an acknowledgement is behind its pacer.
func (l *lane) hasDue() bool {
	return len(l.pacers) > 0 && l.pacers[0] <= l.applied || len(l.unacked) > 0 && l.unacked[0].pacer <= l.acked
}

// dropFirst frees a queue that becomes empty, since there is a lane for each pair of shards.
func dropFirst[T any](queue []T, count int) []T {
	if count == len(queue) {
		return nil
	}
	return queue[count:]
}
