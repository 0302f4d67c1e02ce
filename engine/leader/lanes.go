package leader

import (
	"cmp"
	"slices"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/state"
)

// Lanes sends a group's messages to the leaders of other groups, in order per lane, and
// repeats them until they are acknowledged. The network may lose, duplicate and reorder
// them: the receiving core applies each number once, in order.
type Lanes struct {
	limits             Limits
	codec              state.Codec
	incarnation        uint64
	level              uint64            // feature level of this group
	reached            func() state.Time // log time of this group
	lanes              map[laneID]*lane  // those that hold messages
	unsent             []*lane           // a lane is added with each message, and when it is to be repeated
	retryAt            state.Time        // no lane is overdue before; 0 if none awaits an acknowledgement
	waiting            int               // messages on all of them
	bytes              int               // and their size
	ackedAt, ackedSent state.Time        // when the last acknowledgement came, and the latest sending that had one
	dates              []*datedMessages  // of those messages, but for watermarks
}

// datedMessages counts unacknowledged messages of about the same date; see [pace].
type datedMessages struct {
	date   state.Time
	sentAt state.Time // of the first; 0 before
	count  int
}

// datePrecision is how much later than its count's date a message's may be.
const datePrecision = 20 * state.Millisecond

type laneID struct{ from, to state.Shard }

type lane struct {
	laneID
	messages []laneMessage // unacknowledged, numbered from first
	first    uint64
	next     uint64     // first number that was not sent yet
	retryAt  state.Time // when all is sent again, if nothing is acknowledged before
}

type laneMessage struct {
	message *core.Message
	bytes   int
	sentAt  state.Time
	dated   *datedMessages // nil for a watermark
}

func newLanes(cfg Config, limits Limits, s Start) *Lanes {
	return &Lanes{limits: limits, codec: cfg.Codec, incarnation: cfg.Incarnation, level: s.Level, lanes: map[laneID]*lane{}}
}

func (l *Lanes) queueMessages(out []core.LaneOut, date state.Time) {
	for i := range out {
		o := &out[i]
		n := l.lanes[laneID{o.From, o.To}]
		if n == nil {
			n = &lane{laneID: laneID{o.From, o.To}, first: o.Number, next: o.Number}
			l.lanes[n.laneID] = n
		}
		if o.Number != n.first+uint64(len(n.messages)) {
			continue // queued before
		}
		m := laneMessage{message: o.Message, bytes: recordOverhead + l.codec.Size(core.Level, o.Message)}
		if o.Message.Kind != core.KindWatermark {
			m.dated = l.countDated(date)
		}
		n.messages, l.unsent = append(n.messages, m), append(l.unsent, n)
		l.waiting, l.bytes = l.waiting+1, l.bytes+m.bytes
	}
}

func (l *Lanes) countDated(date state.Time) *datedMessages {
	if n := len(l.dates); n == 0 || date < l.dates[n-1].date || date-l.dates[n-1].date > datePrecision {
		l.dates = append(l.dates, &datedMessages{date: date})
	}
	last := l.dates[len(l.dates)-1]
	last.count++
	return last
}

// findOldest returns the earliest date of an unacknowledged message, or never. stuck says that one
// has waited for a step without any acknowledgement coming.
func (l *Lanes) findOldest(now state.Time) (date state.Time, stuck bool) {
	date = never
	for _, d := range l.dates {
		date, stuck = min(date, d.date), stuck || d.sentAt != 0 && now-max(d.sentAt, l.ackedAt) > Step
	}
	return date, stuck
}

// Depth counts unacknowledged messages, except watermarks, which never cease.
func (l *Lanes) Depth() (n int) {
	for _, d := range l.dates {
		n += d.count
	}
	return n
}

// maxRetried is how many messages are repeated per LaneRetryAfter, on average. A long backlog that
// is repeated faster than its receiver can discard the copies never gets applied.
const maxRetried = 10_000

// NextBatches returns the batches to send now: new messages, and those whose acknowledgement is
// overdue. Each goes to the leader of the group that owns its To.
func (l *Lanes) NextBatches(now state.Time) []*core.Lane {
	if l.retryAt != 0 && now >= l.retryAt {
		l.rewindOverdue(now)
	}
	slices.SortFunc(l.unsent, func(a, b *lane) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	var send []*core.Lane
	for _, n := range l.unsent {
		for batch := l.cutBatch(n, now); batch != nil; batch = l.cutBatch(n, now) {
			send = append(send, batch)
			if n.retryAt <= now {
				n.retryAt = now + l.limits.LaneRetryAfter*state.Time(1+l.waiting/maxRetried)
			}
			l.retryAt = earlierDeadline(l.retryAt, n.retryAt)
		}
	}
	clear(l.unsent)
	l.unsent = l.unsent[:0]
	return send
}

// rewindOverdue has the lanes sent again whose acknowledgement is overdue, and finds when the next will be.
func (l *Lanes) rewindOverdue(now state.Time) {
	l.retryAt = 0
	for _, n := range l.lanes { // unsent is sorted before use: the order of the map does not matter
		switch {
		case n.next == n.first:
		case now < n.retryAt:
			l.retryAt = earlierDeadline(l.retryAt, n.retryAt)
		case l.isQueued(n, now):
			n.retryAt = l.ackedAt + l.limits.LaneRetryAfter
			l.retryAt = earlierDeadline(l.retryAt, n.retryAt)
		default:
			n.next, l.unsent = n.first, append(l.unsent, n)
		}
	}
}

// isQueued reports whether an overdue lane merely waits its turn at a busy receiver:
// acknowledgements keep coming, and all are for what was sent no later.
func (l *Lanes) isQueued(n *lane, now state.Time) bool {
	return l.ackedAt <= now && now < l.ackedAt+l.limits.LaneRetryAfter && l.ackedSent <= n.messages[0].sentAt
}

func (l *Lanes) cutBatch(n *lane, now state.Time) *core.Lane {
	var batch *core.Lane
	for bytes := 0; n.next < n.first+uint64(len(n.messages)); n.next++ {
		m := &n.messages[n.next-n.first]
		if bytes += m.bytes; batch != nil && bytes > l.limits.EntryBytes {
			break
		}
		if batch == nil {
			batch = &core.Lane{Incarnation: l.incarnation, From: uint64(n.from), To: uint64(n.to), First: n.next, Reached: l.reached()}
			if l.level >= feature.LaneLevels {
				batch.Level = l.level
			}
		}
		batch.Messages, batch.Bytes = append(batch.Messages, *m.message), bytes
		m.sentAt = now
		if m.dated != nil && m.dated.sentAt == 0 {
			m.dated.sentAt = now
		}
	}
	return batch
}

// dropAcked drops the messages that the other group has applied, and reports whether there
// were any.
func (l *Lanes) dropAcked(a core.LaneAck, now state.Time) bool {
	n := l.lanes[laneID{state.Shard(a.From), state.Shard(a.To)}]
	if n == nil || a.Through < n.first {
		return false
	}
	k := min(a.Through-n.first+1, uint64(len(n.messages)))
	if planted.Is("leader: lane acknowledged too far") && k < uint64(len(n.messages)) {
		k++
	}
	l.ackedAt, l.ackedSent = now, max(l.ackedSent, n.messages[k-1].sentAt)
	l.releaseMessages(n.messages[:k])
	n.messages = n.messages[k:]
	n.first += k
	n.next = max(n.next, n.first)
	if len(n.messages) == 0 {
		delete(l.lanes, n.laneID)
	}
	return true
}

func (l *Lanes) releaseMessages(gone []laneMessage) {
	for i := range gone {
		l.waiting, l.bytes = l.waiting-1, l.bytes-gone[i].bytes
		if d := gone[i].dated; d != nil {
			if d.count--; d.count == 0 {
				l.dates = slices.DeleteFunc(l.dates, func(other *datedMessages) bool { return other == d })
			}
		}
	}
	clear(gone)
}

// laneEnds is the number after the last message of each lane, at some time.
type laneEnds map[laneID]uint64

func (l *Lanes) markEnds() laneEnds {
	ends := make(laneEnds, len(l.lanes))
	for id, n := range l.lanes { // it fills a map: the order does not matter
		ends[id] = n.first + uint64(len(n.messages))
	}
	return ends
}

// ackedThrough reports whether all messages before the ends are acknowledged.
func (l *Lanes) ackedThrough(ends laneEnds) bool {
	for id, end := range ends { // any will do: the order of the map does not matter
		if n := l.lanes[id]; n != nil && n.first < end {
			return false
		}
	}
	return true
}

// wakeAt returns a time that is not after the next retry, or 0 if there is none.
func (l *Lanes) wakeAt() state.Time {
	if len(l.lanes) == 0 {
		return 0
	}
	return l.retryAt
}
