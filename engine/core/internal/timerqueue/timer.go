package timerqueue

import (
	"cmp"
	"encoding/binary"
	"strings"

	"anabranch.dev/engine/core/internal/keymeta"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Ref says when a timer is due and whose it is. Timers fire in the order of these fields, and then of arrival.
type Ref struct {
	Due     state.Time
	Shard   state.Shard
	Port    uint32
	Key, ID string
}

// Timer is a timer in the queue, unpacked as far as ordering it needs. Its strings share the memory of a whole block.
type Timer struct {
	Ref
	arrival uint64 // grows in the order of the bucket's items; it is not stored
	rest    string // what only firing needs, packed
	item    string // all of it, packed
}

// bucketBits makes a bucket span 2¹⁸ µs, about a quarter of a second.
const bucketBits = 18

func bucketOf(t state.Time) uint64 { return uint64(t) >> bucketBits }

// A timer is packed, so that it can be appended, sorted and moved to another shard without decoding its event:
//
//	item   offset (uvarint) | shard (uvarint) | port (id) | key (string) | timer's id (string) | rest (string)
//	rest   topic (topic) | cause (cause, from the due time) | the event as the codec encodes it, if there is one
//
// The offset is the low bits of the due time, and the bucket's number gives the others.

// Add adds a timer with its cause, and with an event unless that is nil. The error is the codec's. Add must not be called
// during an operator's call, which may be rolled back.
func (q *Queue) Add(ref Ref, topicID string, cause *operators.Cause, level uint8, event state.Visitable) (err error) {
	// The rest is packed first, because its length precedes it. The item follows it in the same buffer.
	b := keymeta.AppendCause(append(q.buffer[:0], q.topicIDs.Pack(topicID)...), cause, ref.Due)
	if event != nil {
		if b, err = q.codec.Append(b, level, event); err != nil {
			return err
		}
	}
	rest := len(b)
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(ref.Due)&(1<<bucketBits-1)), uint64(ref.Shard))
	b = packing.AppendString(packing.AppendString(binary.BigEndian.AppendUint32(b, ref.Port), ref.Key), ref.ID)
	q.buffer = append(binary.AppendUvarint(b, uint64(rest)), b[:rest]...)
	q.addItem(ref.Due, q.buffer[rest:])
	return nil
}

func visitTimers(bucket uint64, items []byte, fn func(t Timer)) {
	for u := packing.NewReader(string(items)); u.HasMore(); {
		from := u.Offset()
		t := Timer{Ref: Ref{Due: state.Time(bucket<<bucketBits | u.ReadUint()), Shard: state.Shard(u.ReadUint()),
			Port: u.ReadID(), Key: u.ReadString(), ID: u.ReadString()}, rest: u.ReadString()}
		t.item = u.Since(from)
		fn(t)
	}
}

// Unpack overwrites cause with a timer's, and returns the id of its topic and the encoded event, or nil.
func (q *Queue) Unpack(t *Timer, cause *operators.Cause) (topicID string, event []byte) {
	u := packing.NewReader(t.rest)
	topicID = q.topicIDs.Unpack(&u)
	keymeta.ReadCause(&u, cause, t.Due)
	if u.HasMore() {
		event = []byte(u.Rest())
	}
	return topicID, event
}

func compareTimers(a, b *Timer) int {
	if a.Due != b.Due {
		return cmp.Compare(a.Due, b.Due)
	}
	if a.Shard != b.Shard {
		return cmp.Compare(a.Shard, b.Shard)
	}
	return cmp.Or(cmp.Compare(a.Port, b.Port), strings.Compare(a.Key, b.Key), strings.Compare(a.ID, b.ID), cmp.Compare(a.arrival, b.arrival))
}
