package agenda

import (
	"container/heap"
	"encoding/binary"
	"slices"
	"strings"

	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// Reminder says that something may be due in a cell.
type Reminder struct {
	Cell state.CellID
	Due  state.Time // 0 once it has been stored as overdue or parked
	// Next is a time by which another reminder of the cell comes, 0 if none is known. Without it,
	// a cell would get another reminder of its distant expiry after each of its short timers.
	Next state.Time
}

const (
	overdueBucket   = 0
	parkedBucket    = 1
	firstTimeBucket = 2
	bucketBits      = 24 // a bucket spans 2²⁴ µs, about 17 s
)

func bucketOf(t state.Time) uint64 { return uint64(max(t, 0))>>bucketBits + firstTimeBucket }

// A reminder is packed, so that adding one to a bucket decodes none of the others:
//
//	offset (uvarint) | shard (uvarint) | stage (id) | key (string) | next (time, from 0)
//
// The offset is the low bits of the due time, and the bucket's number gives the others. In the overdue and
// the parked bucket it is 0.

func appendReminder(b []byte, bucket uint64, r *Reminder) []byte {
	var offset uint64
	if bucket >= firstTimeBucket {
		offset = uint64(r.Due) & (1<<bucketBits - 1)
	}
	b = binary.AppendUvarint(binary.AppendUvarint(b, offset), uint64(r.Cell.Shard))
	b = packing.AppendString(binary.BigEndian.AppendUint32(b, uint32(r.Cell.Stage)), r.Cell.Key)
	return packing.AppendTime(b, r.Next, 0)
}

func visitReminders(bucket uint64, items []byte, fn func(r Reminder)) {
	start := state.Time(max(bucket, firstTimeBucket)-firstTimeBucket) << bucketBits
	for u := packing.NewReader(string(items)); u.HasMore(); {
		due := start + state.Time(u.ReadUint())
		// The store keeps the keys of the cells that are opened, and a key must not keep its block alive.
		id := state.CellID{Shard: state.Shard(u.ReadUint()), Stage: state.StageID(u.ReadID()), Key: strings.Clone(u.ReadString())}
		fn(Reminder{id, due, u.ReadTime(0)})
	}
}

// reminderHeap has the earliest reminder first. No reminder passes through an interface, which would allocate.
type reminderHeap []Reminder

func (h *reminderHeap) pushReminder(r Reminder) {
	*h = append(*h, r)
	heap.Fix(h, len(*h)-1)
}

func (h *reminderHeap) popReminder() Reminder {
	first := (*h)[0]
	heap.Pop(h)
	return first
}

// visitUntil visits the reminders up to a time at and below a position of the heap.
func (h reminderHeap) visitUntil(i int, until state.Time, fn func(r Reminder)) {
	if i < len(h) && h[i].Due <= until {
		fn(h[i])
		h.visitUntil(2*i+1, until, fn)
		h.visitUntil(2*i+2, until, fn)
	}
}

func (h *reminderHeap) Len() int           { return len(*h) }
func (h *reminderHeap) Less(i, j int) bool { return (*h)[i].Due < (*h)[j].Due }
func (h *reminderHeap) Swap(i, j int)      { (*h)[i], (*h)[j] = (*h)[j], (*h)[i] }
func (h *reminderHeap) Push(r any)         { *h = append(*h, r.(Reminder)) }

func (h *reminderHeap) Pop() any {
	*h = slices.Delete(*h, len(*h)-1, len(*h))
	return nil
}
