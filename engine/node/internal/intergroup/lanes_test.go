package intergroup

import (
	"testing"
	"time"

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

func TestLaneAckGoesWithTheNextMessage(t *testing.T) {
	sender := peerSender{wake: make(chan struct{}, 1), ackDelay: time.Hour}
	sender.enqueueItem(laneItem{ack: core.LaneAck{From: 1}})
	if len(sender.wake) > 0 {
		t.Error("an acknowledgement woke the sender at once")
	}
	sender.enqueueItem(laneItem{lane: &core.Lane{}})
	if len(sender.wake) == 0 {
		t.Error("a message did not wake the sender")
	}
	if q := sender.takeBatch(); len(q.Acks) != 1 || len(q.Lanes) != 1 {
		t.Errorf("takeBatch() = %+v; want both", q)
	}
}

func TestLaneAckAloneWakesTheSender(t *testing.T) {
	sender := peerSender{wake: make(chan struct{}, 1), ackDelay: time.Millisecond}
	for range 2 {
		sender.enqueueItem(laneItem{ack: core.LaneAck{From: 1}})
		sender.enqueueItem(laneItem{ack: core.LaneAck{From: 2}})
		<-sender.wake
		if q := sender.takeBatch(); len(q.Acks) != 2 {
			t.Errorf("takeBatch() = %+v; want two acknowledgements", q)
		}
	}
}
