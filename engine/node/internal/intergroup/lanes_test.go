package intergroup

import (
	"testing"

	"anabranch.dev/engine/core"
)

func TestLaneQueueIsBoundedAndOrdered(t *testing.T) {
	const size = maxLaneBatchBytes / 2
	var sender peerSender
	for i := range uint64(20) {
		sender.enqueueItem(laneItem{ack: core.LaneAck{From: i}, bytes: size})
	}
	next := uint64(0)
	for q := sender.takeBatch(); q != nil; q = sender.takeBatch() {
		if len(q.Acks) != 2 || q.Acks[0].From != next {
			t.Fatalf("takeBatch() = %v; want two items from %d on", q.Acks, next)
		}
		next += 2
	}
	if next != maxLaneQueueBytes/size {
		t.Errorf("%d items were queued; want %d", next, maxLaneQueueBytes/size)
	}
}
