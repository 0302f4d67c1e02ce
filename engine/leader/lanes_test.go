package leader

import (
	"fmt"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func TestLanes(t *testing.T) {
	l := newLanes(Config{Codec: codec.New(), Incarnation: 7}, Limits{EntryBytes: 250}.withDefaults(), Start{})
	l.reached = new(merge).laneTime
	var messages []core.LaneOut
	for n := range uint64(5) {
		messages = append(messages, core.LaneOut{From: 1, To: 9, Number: n + 1, Message: &core.Message{Key: fmt.Sprint(n)}})
	}
	l.queueMessages(messages[:3], never)
	l.queueMessages(messages[:3], never)
	expectLanes(t, l, sec(0), "1-2 3-3")
	expectLanes(t, l, sec(0.1), "")
	l.queueMessages(messages[3:], never)
	expectLanes(t, l, sec(0.1), "4-5")
	if l.dropAcked(core.LaneAck{From: 1, To: 8, Through: 1}, sec(0)) || l.dropAcked(core.LaneAck{From: 1, To: 9, Through: 0}, sec(0)) {
		t.Error("an ack of nothing is news")
	}
	if !l.dropAcked(core.LaneAck{From: 1, To: 9, Through: 2}, sec(0)) || l.dropAcked(core.LaneAck{From: 1, To: 9, Through: 2}, sec(0)) {
		t.Error("an ack is not news exactly once")
	}
	expectLanes(t, l, sec(0.4), "")
	if at := l.wakeAt(); at != sec(0.5) {
		t.Errorf("wakeAt() = %v; want %v", at, sec(0.5))
	}
	expectLanes(t, l, sec(0.5), "3-4 5-5")
	l.dropAcked(core.LaneAck{From: 1, To: 9, Through: 5}, sec(0))
	expectLanes(t, l, sec(9), "")
	if l.Depth() != 0 || l.wakeAt() != 0 {
		t.Errorf("Depth() = %d, wakeAt() = %v; want 0, never", l.Depth(), l.wakeAt())
	}
}

func TestLongBacklogIsRepeatedLessOften(t *testing.T) {
	l := newLanes(Config{Codec: codec.New(), Incarnation: 7}, Limits{EntryBytes: 1 << 30}.withDefaults(), Start{})
	l.reached = new(merge).laneTime
	for n := range uint64(30_000) {
		l.queueMessages([]core.LaneOut{{From: 1, To: 9, Number: n + 1, Message: &core.Message{}}}, never)
	}
	expectLanes(t, l, sec(0), "1-30000")
	expectLanes(t, l, sec(1.9), "")
	expectLanes(t, l, sec(2), "1-30000")
}

func expectLanes(t *testing.T, l *Lanes, now state.Time, want string) {
	t.Helper()
	got := ""
	for _, b := range l.NextBatches(now) {
		if b.Incarnation != 7 {
			t.Errorf("incarnation = %d; want 7", b.Incarnation)
		}
		if got != "" {
			got += " "
		}
		got += fmt.Sprintf("%d-%d", b.First, b.First+uint64(len(b.Messages))-1)
	}
	if got != want {
		t.Errorf("Next(%v) = %q; want %q", now, got, want)
	}
}

func TestLaneOfHigherLevelRaisesReceiver(t *testing.T) {
	sender := newTestLeadership(func(_ *Config, s *Start) {
		s.Lanes = []core.LaneOut{{From: 1, To: 9, Number: 1, Message: &core.Message{Key: "a"}}}
	})
	sender.HandleApplied(Applied{Own: true, Output: &core.Output{Level: feature.LaneLevels}})
	batch := sender.Lanes.NextBatches(sec(0))[0]

	receiver := newTestLeadership(func(_ *Config, s *Start) { s.Level = feature.LaneLevels - 1 })
	for range 2 {
		if receiver.Proposer.QueueLane(batch) {
			t.Fatal("QueueLane = true below the sender's level")
		}
	}
	e := receiver.Proposer.NextEntry(sec(0))
	if e == nil || len(e.Items) != 1 || e.Items[0].Control.Level != feature.LaneLevels {
		t.Fatalf("NextEntry = %+v; want one raise", e)
	}
	receiver.HandleApplied(Applied{Own: true, Output: &core.Output{Time: e.Time, Level: feature.LaneLevels}})
	if !receiver.Proposer.QueueLane(batch) {
		t.Error("QueueLane = false at the sender's level")
	}
}

// A busy receiver is not sent copies of what it has queued. A gap in its acknowledgements, or their
// end, means a loss.
func TestOnlyLostMessagesAreRepeated(t *testing.T) {
	l := newLanes(Config{Codec: codec.New(), Incarnation: 7}, Limits{}.withDefaults(), Start{})
	l.reached = new(merge).laneTime
	for n := range uint64(4) { // lane n has the number 10 n
		l.queueMessages([]core.LaneOut{{From: 1, To: state.Shard(n), Number: 10 * n, Message: &core.Message{}}}, never)
		l.NextBatches(sec(float64(n) / 100))
	}
	l.dropAcked(core.LaneAck{From: 1, To: 0, Through: 0}, sec(0.4))
	expectLanes(t, l, sec(0.8), "")
	l.dropAcked(core.LaneAck{From: 1, To: 2, Through: 20}, sec(0.85))
	expectLanes(t, l, sec(0.9), "10-10")
	expectLanes(t, l, sec(1.36), "30-30")
}

// The transport bounds its calls by these sizes.
func TestBatchesCarryTheirSize(t *testing.T) {
	l := newTestLeadership(func(cfg *Config, s *Start) {
		cfg.Limits.EntryBytes = 2500
		for n := range uint64(3) {
			s.Lanes = append(s.Lanes, core.LaneOut{From: 1, To: 9, Number: n + 1, Message: &core.Message{Key: fmt.Sprintf("%1000d", n)}})
		}
	})
	batches := l.Lanes.NextBatches(sec(0))
	if len(batches) != 2 {
		t.Fatalf("%d batches; want 2", len(batches))
	}
	for _, b := range batches {
		if size := codec.New().Size(core.Level, b); b.Bytes < size || b.Bytes > size+size/4 {
			t.Errorf("a batch of %d bytes says that it has %d", size, b.Bytes)
		}
	}
}
