package leader

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

var (
	errDenied   = &connectors.RefusedError{Cause: errors.New("no right to Write topic x"), Remedy: "grant it"}
	errTooLarge = &connectors.RefusedError{Cause: errors.New("topic x refuses that many bytes"), Remedy: "raise it", TooLarge: true}
)

// refusingSink runs a delivery against a broker that takes 5 ms for a transaction and 100 ms for
// an Open.
type refusingSink struct {
	*Delivery
	t       *testing.T
	now     state.Time
	openErr error
	refuse  func(records []*operators.Record) error // nil: nothing is refused

	delivered uint64
	failed    int // operations
	lastBatch int // records of the last transaction, whatever its outcome
}

func newRefusingSink(t *testing.T, records uint64) *refusingSink {
	s := &refusingSink{Delivery: newDelivery(Config{Slots: 4}, Limits{}.withDefaults(), Start{}), t: t, now: sec(0)}
	s.emitRecords(records)
	return s
}

func (s *refusingSink) emitRecords(n uint64) {
	for range n {
		s.queueRecords([]*operators.Record{out(1, s.position+1, s.position+1)})
	}
}

// runOp waits for the next operation and carries it out. Records must pass once and in order.
func (s *refusingSink) runOp() {
	s.t.Helper()
	if s.needsEntry() {
		s.confirmLeadership()
	}
	s.now = max(s.now, s.wakeAt())
	var err error
	switch op := s.NextOp(s.now); op.Kind {
	case OpOpen:
		s.now, err = s.now+100*state.Millisecond, s.openErr
		s.finishOpen(Progress{}, err, s.now)
	case OpSend:
		s.now, s.lastBatch = s.now+5*state.Millisecond, len(op.Records)
		if s.refuse != nil {
			err = s.refuse(op.Records)
		}
		if err == nil {
			if first := op.Records[0].Position; first != s.delivered+1 {
				s.t.Fatalf("record %d is delivered after %d", first, s.delivered)
			}
			s.delivered += uint64(len(op.Records))
		}
		s.finishSend(0, err, s.now)
	default:
		s.t.Fatalf("no operation; delivery is %s: %s", s.State(), s.StateReason())
	}
	if err != nil {
		s.failed++
	}
}

// runUntil calls check after each operation, until a time or until nothing is left to do.
func (s *refusingSink) runUntil(end state.Time, check func()) {
	s.t.Helper()
	for s.now < end && (s.Depth() > 0 || s.State() != Ready) {
		s.runOp()
		check()
	}
}

func (s *refusingSink) wantNoAlarm() {
	s.t.Helper()
	if alarms := s.listAlarms(s.now); len(alarms) > 0 || s.StateReason() != "" {
		s.t.Fatalf("alarms = %v, reason = %q; want none", alarms, s.StateReason())
	}
}

// wantRefused wants status and alarm to name a refusal that began at a time.
func (s *refusingSink) wantRefused(cause *connectors.RefusedError, since state.Time) {
	s.t.Helper()
	alarms := s.listAlarms(s.now)
	if s.State() != Refused || s.StateReason() != cause.Error() || len(alarms) != 1 {
		s.t.Fatalf("delivery is %s: %s, alarms = %v; want it refused: %v", s.State(), s.StateReason(), alarms, cause)
	}
	a, lasted := alarms[0], s.now-since
	if a.Code != "delivery_refused" || !strings.HasSuffix(a.Message, cause.Error()) || !strings.HasPrefix(a.Action, cause.Remedy) || a.Critical != (lasted > stuckLimit) {
		s.t.Fatalf("alarm after %s = %+v; want %v and its remedy, critical after 30 s", formatSpan(lasted), a, cause)
	}
}

func refuseRecord(position uint64, cause error) func([]*operators.Record) error {
	return func(records []*operators.Record) error {
		if slices.ContainsFunc(records, func(r *operators.Record) bool { return r.Position == position }) {
			return fmt.Errorf("produce %d records: %w", len(records), cause)
		}
		return nil
	}
}

func TestRefusedRecordWaitsUntilMended(t *testing.T) {
	for name, cause := range map[string]*connectors.RefusedError{"right": errDenied, "size": errTooLarge} {
		t.Run(name, func(t *testing.T) {
			s := newRefusingSink(t, 20_000)
			s.refuse = refuseRecord(777, cause)
			for s.State() != Refused {
				s.runOp()
			}
			since := s.now
			s.runUntil(sec(3600), func() { s.wantRefused(cause, since) })
			if s.delivered != 776 || s.lastBatch != 1 || s.failed < 700 || s.failed > 750 {
				t.Errorf("%d records delivered, %d tries in an hour, the last of %d records; want 776, one in 5 s, 1", s.delivered, s.failed, s.lastBatch)
			}
			s.refuse = nil
			for s.delivered == 776 {
				s.runOp()
			}
			mended := s.now
			s.runUntil(sec(7200), s.wantNoAlarm)
			if took := s.now - mended; s.delivered != 20_000 || took > 200*state.Millisecond {
				t.Errorf("%d records delivered in %d µs; want all, in batches that grow at once", s.delivered, took)
			}
		})
	}
}

func TestPauseGrowsThoughTheSinkOpens(t *testing.T) {
	s := newRefusingSink(t, 1)
	s.refuse = refuseRecord(1, errDenied)
	var pauses []int64
	for range 8 {
		s.runOp()
		s.runOp()
		pauses = append(pauses, int64((s.retryAt-s.now)/state.Millisecond))
	}
	s.refuse = refuseRecord(2, errDenied)
	s.runUntil(sec(100), func() {})
	s.emitRecords(1)
	s.runOp()
	pauses = append(pauses, int64((s.retryAt-s.now)/state.Millisecond))
	if got, want := fmt.Sprint(pauses), "[100 200 400 800 1600 3200 5000 5000 100]"; got != want {
		t.Errorf("pauses = %s ms; want %s, the last for a new refusal", got, want)
	}
}

func TestRefusedOpenHeals(t *testing.T) {
	for _, records := range []uint64{0, 5} {
		s := newRefusingSink(t, records)
		s.openErr = errDenied
		s.runOp()
		since := s.now
		s.runUntil(sec(100), func() { s.wantRefused(errDenied, since) })
		s.openErr = nil
		if s.runOp(); records > 0 {
			s.wantRefused(errDenied, since) // not a stall, for the moment before they leave
			s.runOp()
		}
		if s.wantNoAlarm(); s.delivered != records {
			t.Errorf("%d records delivered; want %d", s.delivered, records)
		}
	}
}

func TestLowLimitCostsLittleAndIsForgotten(t *testing.T) {
	const limit = 50 // records
	s := newRefusingSink(t, 0)
	s.refuse = func(records []*operators.Record) error {
		if len(records) > limit {
			return errTooLarge
		}
		return nil
	}
	keepBacklog := func() {
		s.wantNoAlarm()
		s.emitRecords(uint64(3000 - s.Depth()))
	}
	s.runUntil(sec(120), keepBacklog)
	if perSecond := s.delivered / 120; s.failed > 10 || perSecond < limit/2*200 {
		t.Errorf("%d failed transactions in two minutes, %d records a second; want at most 10, and half of what the limit allows", s.failed, perSecond)
	}
	s.refuse = nil
	s.runUntil(s.now+growAfter+state.Second, func() {
		if s.lastBatch < 2000 {
			keepBacklog()
		}
	})
	if s.batchLimit < 2000*recordOverhead {
		t.Errorf("batch limit = %d bytes after the broker's was raised; want room for 2,000 records", s.batchLimit)
	}
}

func TestOutageReplacesRefusal(t *testing.T) {
	s := newRefusingSink(t, 1)
	s.refuse = refuseRecord(1, errDenied)
	s.runUntil(sec(10), func() {})
	s.openErr = errors.New("broker not available")
	s.runUntil(sec(30), func() { s.wantRefused(errDenied, sec(0.105)) })
	s.runUntil(sec(60), func() {})
	if alarms := s.listAlarms(s.now); s.StateReason() != "broker not available" || len(alarms) != 1 || alarms[0].Code != "delivery_stalled" {
		t.Errorf("reason = %q, alarms = %v; want the outage", s.StateReason(), alarms)
	}
}

func TestLostProgressEndsRetries(t *testing.T) {
	s := newRefusingSink(t, 1)
	s.refuse = refuseRecord(1, errDenied)
	s.runOp()
	s.runOp()
	s.openErr = connectors.ErrProgressLost
	s.runOp()
	if alarms := s.listAlarms(s.now); s.State() != Stopped || len(alarms) != 1 || alarms[0].Code != "progress_lost" {
		t.Errorf("delivery is %s, alarms = %v; want it stopped for lost progress", s.State(), alarms)
	}
}
