package core

import (
	"cmp"
	"encoding/binary"
	"math"
	"strings"

	"anabranch.dev/state"
)

// This file is the stored form of a timer in a [timerQueue], and the order in which such timers fire.

// queuedTimer is an item of a bucket, unpacked as far as ordering it needs.
type queuedTimer struct {
	due     state.Time
	shard   state.Shard
	port    uint32
	arrival uint64 // grows in the order of the bucket's items
	key, id string
	rest    string // packed: topic id, cause, and the encoded event if there is one
	item    string // packed: offset of due in the bucket, shard, port, key, id, rest
}

const neverDue = state.Time(math.MaxInt64)

// addTimer queues the timer of an effect. It inherits the message's cause.
func (q *timerQueue) addTimer(e *effect, m *Message) {
	due := state.Time(e.number)
	b := packCause(append(q.item[:0], q.lastTopic.pack(m.TopicID)...), &m.Cause, due)
	if e.payload != nil {
		var err error
		if b, err = q.cfg.Codec.Append(b, q.level, e.payload); err != nil {
			state.Faultf("encode the event of timer %s at %q: %w", e.timer.Name, e.from.Key, err)
		}
	}
	rest := len(b)
	b = binary.AppendUvarint(binary.AppendUvarint(b, e.number&(1<<queueBucketBits-1)), uint64(e.from.Shard))
	b = packString(packString(binary.BigEndian.AppendUint32(b, e.timer.ID), e.from.Key), e.key)
	q.item = append(binary.AppendUvarint(b, uint64(rest)), b[:rest]...)
	q.addItem(due, q.item[rest:])
}

func visitQueued(bucket uint64, items []byte, fn func(t queuedTimer)) {
	for u := (unpacker{packed: string(items)}); u.hasMore(); {
		from := u.at
		t := queuedTimer{due: state.Time(bucket<<queueBucketBits | u.readUint()), shard: state.Shard(u.readUint()),
			port: u.readID(), key: u.readString(), id: u.readString(), rest: u.readString()}
		t.item = u.packed[from:u.at]
		fn(t)
	}
}

// unpackTimer overwrites d with t.
func (q *timerQueue) unpackTimer(d *dueTimer, t *queuedTimer) {
	// The store keeps keys, which must not keep their blocks alive.
	cell, u := state.CellID{Shard: t.shard, Stage: q.stage.ID, Key: strings.Clone(t.key)}, unpacker{packed: t.rest}
	*d = dueTimer{timerRef: timerRef{cell, t.port, strings.Clone(t.id)}, due: t.due, topicID: q.lastTopic.unpack(&u)}
	if u.readCause(&d.cause, t.due); u.hasMore() {
		d.event = []byte(u.packed[u.at:])
	}
}

// compareQueued is [compareTimers], and then the order of arrival.
func compareQueued(a, b *queuedTimer) int {
	if a.due != b.due {
		return cmp.Compare(a.due, b.due)
	}
	if a.shard != b.shard {
		return cmp.Compare(a.shard, b.shard)
	}
	return cmp.Or(cmp.Compare(a.port, b.port), strings.Compare(a.key, b.key), strings.Compare(a.id, b.id), cmp.Compare(a.arrival, b.arrival))
}

// isBefore is [compareTimers], but a timer without an id follows those of its key and time, which are older.
func (t *queuedTimer) isBefore(d *dueTimer) bool {
	order := cmp.Or(cmp.Compare(t.due, d.due), cmp.Compare(t.shard, d.Shard), cmp.Compare(t.port, d.port), strings.Compare(t.key, d.Key))
	return order < 0 || order == 0 && t.id != "" && t.id < d.id
}
