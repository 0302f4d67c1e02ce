package leader

import (
	"errors"
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// sending is a leadership whose sink is open, with a number of unread records.
type sending struct {
	*reading
	emitted uint64
}

func newSending(clock core.Clock, unread int64) *sending {
	s := &sending{reading: newReading(func(cfg *Config, _ *Start) { cfg.Clock = clock }, "sales")}
	s.answer("sales", 1, unread)
	s.Delivery.NextOp(sec(1))
	s.FinishOpen(Progress{}, nil, sec(1))
	return s
}

// emit applies an entry with records of 1 KiB.
func (s *sending) emit(n int) {
	var records []*operators.Record
	for range n {
		s.emitted++
		r := out(1, s.emitted, s.emitted)
		r.Bytes = 1<<10 - recordOverhead
		records = append(records, r)
	}
	s.HandleApplied(Applied{Own: true, Output: &core.Output{Records: records}})
}

// send runs the transaction that is due, if any, and returns the number of its records.
func (s *sending) send(from, to float64, err error) int {
	op := s.Delivery.NextOp(sec(from))
	if op.Kind == OpSend {
		s.FinishSend(0, err, sec(to))
	}
	return len(op.Records)
}

func TestOnlyABacklogWaitsToFillTransactions(t *testing.T) {
	for _, c := range []struct {
		clock  core.Clock
		unread int64
		want   []int
	}{
		{core.ClockReplay, longBacklog, []int{1, 0, 0, 3}},
		{core.ClockReplay, longBacklog - 1, []int{1, 1, 1, 1}},
		{core.ClockWall, longBacklog, []int{1, 0, 2, 1}},
		{core.ClockWall, longBacklog - 1, []int{1, 1, 1, 1}},
	} {
		s := newSending(c.clock, c.unread)
		var got []int
		for _, now := range []float64{2, 2.03125, 2.0625, 2.5} {
			s.emit(1)
			got = append(got, s.send(now, now, nil))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("clock %v, %d unread: transactions of %v records; want %v", c.clock, c.unread, got, c.want)
		}
	}
}

func TestTheWaitToFillATransactionEnds(t *testing.T) {
	for name, end := range map[string]func(*sending) (now float64){
		"when it is due":         func(*sending) float64 { return 2.5 },
		"if the clock goes back": func(*sending) float64 { return 1 },
		"when it is full":        func(s *sending) float64 { s.emit(16_000); return 2.125 },
		"with the backlog":       func(s *sending) float64 { s.answer("sales", 2.125, 0); s.emit(1); return 2.125 },
	} {
		s := newSending(core.ClockReplay, longBacklog)
		s.emit(1)
		s.send(2, 2, nil)
		s.emit(1)
		if got, want := s.Delivery.wakeAt(), sec(2)+500*state.Millisecond; got != want {
			t.Errorf("wakeAt() = %d; want %d", got, want)
		}
		if now := end(s); s.send(now, now, nil) == 0 {
			t.Errorf("the wait does not end %s", name)
		}
	}
}

func TestTransactionsOfAReplayAreLargeOnlyWhileTheyAreQuick(t *testing.T) {
	s := newSending(core.ClockReplay, 0)
	s.emit(50_000)
	var got []int
	for i, took := range []float64{0, 0, 0, 0, 0, 1, 1, 0, 0} {
		now := float64(2 + 2*i)
		got = append(got, s.send(now, now+took, nil))
	}
	got = append(got, s.send(30, 40, errors.New("timeout")))
	s.Delivery.confirmLeadership()
	s.Delivery.NextOp(sec(50))
	s.FinishOpen(Progress{}, nil, sec(50))
	got = append(got, s.send(50, 50, nil))
	if want := []int{512, 1024, 2048, 4096, 4096, 4096, 512, 512, 1024, 2048, 512}; !slices.Equal(got, want) {
		t.Errorf("transactions of %v KiB; want %v", got, want)
	}
}
