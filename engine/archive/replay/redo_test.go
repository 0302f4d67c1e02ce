package replay_test

import (
	"errors"
	"iter"
	"slices"
	"testing"

	"anabranch.dev/engine/archive/replay"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func newOrder(name string) *event.OrderPlaced {
	return &event.OrderPlaced{Order: name, Channel: "own_online", Currency: "EUR", Lines: []event.Line{{Line: 1, SKU: "hat", Quantity: 1, UnitPrice: state.One}}}
}

func TestCommandFollowsItsKafkaOrder(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	s.produce("web", "order.placed", newOrder("A"))
	to, kept := s.now, s.listRecords("allocation.decided")
	s.pass(2 * state.Day)
	s.produce("web", "order.placed", newOrder("B"))
	s.submit("desk", "order.cancelled", &event.OrderCancelled{Order: "B", Document: "c", Currency: "EUR"})
	s.produce("web", "order.placed", newOrder("C"))
	restored, report := s.restore(to, replay.Continuation{})

	if want := (replay.Report{Commands: 2, Duplicates: 1, Events: 1}); report != want {
		t.Errorf("report = %+v; want %+v", report, want)
	}
	decided := restored.listRecords("allocation.decided")
	if released := restored.listRecords("allocation.released"); len(decided) != 2 || len(released) != 1 {
		t.Errorf("%d decisions and %d releases; want 2 and 1", len(decided), len(released))
	}
	old := slices.DeleteFunc(decided, func(id string) bool { return !slices.Contains(s.listRecords("allocation.decided"), id) })
	if !slices.Equal(old, kept) {
		t.Errorf("ids of the old cluster = %q; want %q", old, kept)
	}
	if got, want := restored.nextOffset(), s.nextOffset()-1; got != want {
		t.Errorf("the cluster goes on at offset %d; want %d", got, want)
	}
}

func TestLeaveOut(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	to := s.now
	s.submit("batch", "stock.counted", newCount(0))
	s.produce("batch", "order.placed", newOrder("A"))
	s.produce("batch", "stock.counted", newCount(987654))
	restored, report := s.restore(to, replay.Continuation{Without: []replay.Selector{{Source: "batch", Type: "stock.counted"}}})
	if len(restored.findRows("987654")) > 0 || len(restored.listRecords("allocation.failed")) > 0 || len(s.listRecords("allocation.failed")) == 0 {
		t.Error("the counts are not undone")
	}
	if restored.nextOffset() != s.nextOffset() || report.Events != 1 || report.DeadLetters != 0 {
		t.Errorf("%+v, next offset %d; want one event, and %d", report, restored.nextOffset(), s.nextOffset())
	}
	if _, _, err := s.tryRestore(to, replay.Continuation{Without: []replay.Selector{{Source: "erp"}}}); !errors.Is(err, replay.ErrNotLeftOut) {
		t.Errorf("a source without later events: %v; want a refusal", err)
	}
}

func TestRedoBeyondAGap(t *testing.T) {
	s := newShop(t, core.ClockWall, slices.Max(feature.Released))
	to, next := s.now, s.nextOffset()
	s.inGap = true
	s.produce("web", "order.placed", newOrder("A"))
	s.control(core.Control{Kind: core.ControlRaise, Level: core.Level})
	s.inGap = false
	s.produce("batch", "stock.counted", newCount(7))
	s.submit("desk", "order.placed", newOrder("B"))
	restored, report := s.restore(to, replay.Continuation{})
	if len(restored.listRecords("allocation.decided")) != 1 || restored.nextOffset() != next || report.UnreadPartitions != 1 || restored.cores[1].Level() != core.Level {
		t.Errorf("%+v, next offset %d, level %d; want the command and the raise, and no record", report, restored.nextOffset(), restored.cores[1].Level())
	}
	if _, _, err := s.tryRestore(to, replay.Continuation{Without: []replay.Selector{{Source: "batch"}}}); !errors.Is(err, replay.ErrNotLeftOut) {
		t.Errorf("a source that would be read again: %v; want a refusal", err)
	}
}

func TestControlsAfterTheCut(t *testing.T) {
	released := slices.Max(feature.Released)
	s := newShop(t, core.ClockWall, released)
	s.control(core.Control{Kind: core.ControlPause})
	if !s.cores[0].IsPaused() {
		t.Fatal("the group is not paused")
	}
	to := s.now
	s.pass(state.Second)
	s.control(core.Control{Kind: core.ControlResume})
	s.control(core.Control{Kind: core.ControlRaise, Level: core.Level})
	s.control(core.Control{Kind: core.ControlPause})
	s.apply(0, core.Item{Control: &core.Control{Kind: core.ControlTopics, Topics: &core.Topics{Version: 1}}})
	restored, _ := s.restore(to, replay.Continuation{})
	if c := restored.cores[0]; c.IsPaused() || c.Level() != core.Level || c.Topics().Version != 1 {
		t.Errorf("paused %t, level %d, topics %d; want the raise and the topics", c.IsPaused(), c.Level(), c.Topics().Version)
	}
	restored, _ = s.restore(to, replay.Continuation{StateOnly: true})
	if c := restored.cores[0]; c.IsPaused() || c.Level() != released {
		t.Errorf("state only: paused %t, level %d; want neither a pause nor a raise", c.IsPaused(), c.Level())
	}
}

// A switch to a mirror brings the last MySQL transaction in pages, opens the mirror, and closes the original.
func TestDismissalAfterTheCut(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	out := s.apply(0, core.Item{Command: &core.Command{Event: s.newEvent("api", "unknown", newCount(1))}})
	to := s.now
	s.pass(state.Second)
	s.apply(0, core.Item{Control: &core.Control{ID: "x", Kind: core.ControlDismiss, DeadLetter: out.Records[0].ID}})
	for isStateOnly, want := range map[bool]int64{false: 0, true: 1} {
		restored, _ := s.restore(to, replay.Continuation{StateOnly: isStateOnly})
		if got := restored.cores[0].DeadLetterCount(); got != want {
			t.Errorf("state only %t: %d dead letters; want %d", isStateOnly, got, want)
		}
	}
}

func TestKafkaSwitchAfterTheCut(t *testing.T) {
	for _, hasGap := range []bool{false, true} {
		s := newShop(t, core.ClockWall, core.Level)
		to, mirror := s.now, partition
		mirror.TopicID = "mirror"
		s.pass(state.Second)
		s.inGap = hasGap
		s.produce("erp", "stock.counted", newCount(7))
		s.inGap = false
		s.control(core.Control{Kind: core.ControlBinlog, Partition: &mirror, Binlog: &core.BinlogPage{}})
		s.control(core.Control{Kind: core.ControlOpen, Partition: &mirror, From: 100,
			Resume: &core.Resume{IDShift: s.nextOffset() - 100}})
		s.control(core.Control{Kind: core.ControlClose, Partition: &partition})
		if hasGap { // the redo ends at the switch unless a command follows
			s.submit("erp", "product", &event.Product{SKU: "cap", Price: state.One, Currency: "EUR"})
		}

		restored, report := s.restore(to, replay.Continuation{})
		page, _ := core.BinlogPageOf(restored.cores[int(s.parts[0].Config.ShardOfPartition(mirror))%groups], mirror, "")
		_, isOriginalOpen := core.BinlogPageOf(restored.cores[s.findReader()], partition, "")
		if report.UnswitchedPartitions != report.UnreadPartitions {
			t.Errorf("gap %t: %+v; want the unread partition reported as not switched", hasGap, report)
		}
		if (page == nil) != hasGap || hasGap && !isOriginalOpen || (report.UnreadPartitions == 1) != hasGap {
			t.Errorf("gap %t: mirror's page %v, original open %t, %d unread partitions; want a switch only without a gap",
				hasGap, page, isOriginalOpen, report.UnreadPartitions)
		}
	}
}

func TestKafkaSwitchInAGap(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	to, mirror := s.now, partition
	mirror.TopicID = "mirror"
	s.pass(state.Second)
	s.inGap = true
	s.control(core.Control{Kind: core.ControlOpen, Partition: &mirror, From: 100, Resume: &core.Resume{}})
	s.inGap = false
	reader := int(s.parts[0].Config.ShardOfPartition(mirror)) % groups
	s.apply(reader, core.Item{Range: &core.Range{Partition: mirror, From: 100, To: 101}})
	s.submit("erp", "product", &event.Product{SKU: "cap", Price: state.One, Currency: "EUR"})
	if _, report := s.restore(to, replay.Continuation{}); report.UnreadPartitions != 1 || report.UnswitchedPartitions != 1 {
		t.Errorf("report = %+v; want one unread partition that needs a switch", report)
	}
}

func TestRewindAfterTheCut(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	to := s.now
	s.pass(40 * state.Day)
	s.control(core.Control{Kind: core.ControlRewind, To: int64(to + state.Minute)})
	s.now = to + state.Minute
	s.submit("desk", "order.placed", newOrder("A"))
	restored, report := s.restore(to, replay.Continuation{})
	if got := max(restored.cores[0].LogTime(), restored.cores[1].LogTime()); got != s.now || report.DeadLetters != 0 {
		t.Errorf("%+v at log time %s; want no dead letter, and %s", report, got, s.now)
	}
}

func TestFaultsOfLogs(t *testing.T) {
	s := newShop(t, core.ClockWall, core.Level)
	errMissing := errors.New("a piece is missing")
	logs := s.openLogs()
	logs[1] = func(uint64) iter.Seq2[replay.Entry, error] {
		return func(yield func(replay.Entry, error) bool) { yield(replay.Entry{}, errMissing) }
	}
	r, err := replay.New(newEmptyShop(t, s.clock, s.parts[0].Config.Plan).parts)
	check(t, err)
	if _, err := r.ApplyLogs(t.Context(), logs, replay.Bound{}); !errors.Is(err, errMissing) {
		t.Errorf("ApplyLogs of a broken log = %v; want its error", err)
	}
	s.logs[1][3].Digest.Lo++
	if _, _, err := s.tryRestore(0, replay.Continuation{}); !errors.Is(err, replay.ErrDiverged) {
		t.Errorf("restore with another digest = %v; want ErrDiverged", err)
	}
}
