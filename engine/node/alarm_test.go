package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/testing/tally"
	"anabranch.dev/state"
)

// awaitAlarm waits for an alarm, or with "" for none, and for the node to be ready or not.
func (r *running) awaitAlarm(code string, ready bool) (s connectors.Status) {
	r.t.Helper()
	eventually(r.t, fmt.Sprintf("alarm %q, ready %v", code, ready), func() bool {
		var err error
		s, err = r.Status(patient(r.t))
		raised := slices.ContainsFunc(s.Alarms, func(a connectors.Alarm) bool { return a.Code == code })
		return err == nil && s.Deciding && s.Ready == ready && (raised || code == "" && len(s.Alarms) == 0)
	})
	return s
}

// outcome submits an event of some time from now, across ends of leaderships.
func (r *running) outcome(id, name string, ahead time.Duration) string {
	r.t.Helper()
	e := tally.Event(id, name, 1)
	e.Time += state.Time(ahead.Microseconds())
	var reply connectors.Reply
	eventually(r.t, "an outcome", func() bool {
		var err error
		reply, err = r.Submit(patient(r.t), e, false)
		return err == nil
	})
	return strings.Replace(reply.Outcome, core.OutcomeDuplicate, core.OutcomeApplied, 1)
}

const fortyDays = 40 * 24 * time.Hour

func TestClockLeapAndWayBack(t *testing.T) {
	t.Parallel()
	var off atomic.Int64
	cfg := config(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	cfg.Groups, cfg.wall = 2, func() time.Time { return time.Now().Add(time.Duration(off.Load())) }
	r := start(t, cfg)
	defer func() { r.mustEnd() }()
	expect := func(when string, ahead time.Duration, want string) {
		t.Helper()
		for _, name := range strings.Fields("a b c d e f") { // of both groups
			if got := r.outcome(when, name, ahead); got != want {
				t.Fatalf("%s: outcome for %s = %s; want %s", when, name, got, want)
			}
		}
	}
	accept := func() {
		t.Helper()
		if _, err := r.AcceptClock(patient(t)); err != nil {
			t.Fatal(err)
		}
		r.awaitAlarm("", true)
	}
	expect("before", 0, core.OutcomeApplied)

	off.Store(int64(fortyDays))
	r.awaitAlarm("log_time_behind", true)
	expect("stamped by the wrong clock", fortyDays, core.OutcomeApplied)
	expect("clock set", 0, core.OutcomeApplied)
	r.mustEnd()
	r = start(t, cfg)
	expect("stamped by it after a start", fortyDays, core.OutcomeApplied)
	expect("started with the wrong clock", 0, core.OutcomeApplied)

	accept() // by mistake
	expect("wrong clock accepted", 0, core.OutcomeDeadLetter)
	off.Store(0)
	if s := r.awaitAlarm("log_time_ahead", false); !strings.Contains(s.NotReady, "anabranch cluster accept-clock") {
		t.Errorf("not ready: %s; want the way back named", s.NotReady)
	}
	accept()
	expect("set back", 0, core.OutcomeApplied)

	r.mustEnd()
	off.Store(int64(72 * time.Hour))
	r = start(t, cfg)
	expect("after a stop of three days", 72*time.Hour, core.OutcomeApplied)
	r.awaitAlarm("", true)
}

func TestLostProgressIsRepaired(t *testing.T) {
	t.Parallel()
	broker := startBroker(t, 0, allTopics...).Addr()
	cfg := config(t, t.TempDir(), broker)
	r := start(t, cfg)
	defer func() { r.mustEnd() }()
	r.outcome("1", "a", 0)
	expectOnce(t, broker, "a", 1)
	if repaired, err := r.RepairProgress(patient(t)); err != nil || len(repaired) != 0 {
		t.Fatalf("RepairProgress() of sound progress = %v, %v; want nothing done", repaired, err)
	}
	admin, err := kafka.NewAdmin(kafka.Config{Brokers: []string{broker}})
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	if err := admin.Delete(patient(t), []string{kafka.SharedProgressTopic(cfg.Cluster)}, "none"); err != nil {
		t.Fatal(err)
	}
	if s := r.awaitAlarm("progress_lost", false); !strings.Contains(s.NotReady, "anabranch cluster repair-progress") {
		t.Errorf("not ready: %s; want the command named", s.NotReady)
	}
	r.outcome("2", "a", 0)
	if repaired, err := r.RepairProgress(patient(t)); err != nil || len(repaired) != 1 {
		t.Fatalf("RepairProgress() = %v, %v; want group 0", repaired, err)
	}
	r.mustEnd()
	r = start(t, cfg)
	r.outcome("3", "a", 0)
	expectOnce(t, broker, "a", 3)
	r.awaitAlarm("", true)
}

// contested is a sink whose transactional ids a rival takes before every transaction.
type contested struct {
	connectors.Sink
	rival connectors.Sink
}

func (c contested) Send(ctx context.Context, slot int, records []connectors.OutRecord, through map[uint16]uint64) (int64, error) {
	defer c.rival.Close()
	if _, err := c.rival.Open(ctx, 0); err != nil {
		return 0, err
	}
	return c.Sink.Send(ctx, slot, records, through)
}

func TestFencedIsNotReady(t *testing.T) {
	t.Parallel()
	cfg := config(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr())
	newSink := cfg.NewSink
	cfg.NewSink = func(o SinkOptions) (connectors.Sink, error) {
		own, err := newSink(o)
		rival, rivalErr := newSink(o)
		return contested{own, rival}, errors.Join(err, rivalErr)
	}
	r := start(t, cfg)
	defer r.mustEnd()
	r.outcome("1", "a", 0)
	r.awaitAlarm("delivery_fenced", false)
}

func TestQuarantinedAgainIsNotReady(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(int, *Config) {})
	i := r.follower()
	n := r.nodes[i]
	for range 2 {
		n.awaitAlarm("", true)
		g := n.group(0)
		g.Damage(errors.New("digests differ"))
		eventually(t, "another replica", func() bool { return n.group(0) != g })
	}
	n.awaitAlarm("quarantined_repeatedly", false)
	eventually(t, "the alarm at another node", func() bool {
		list, err := r.nodes[(i+1)%3].Nodes(patient(t))
		return err == nil && !list[i].Ready && len(list[i].Alarms) > 0
	})
}

func TestOutageIsOneLineAndOneAlarm(t *testing.T) {
	var out bytes.Buffer
	cfg := config(t, "", "")
	cfg.Log = slog.New(slog.NewTextHandler(&out, nil))
	in := newInputs(&Node{cfg: cfg, changes: make(chan struct{})})
	for want := 1; want <= 2; want++ {
		for i := range int32(20) {
			err := fmt.Errorf("connection %d refused", i)
			in.note(err)
			in.noteFailing(&connectors.Fetch{Partition: connectors.PartitionID{Partition: i}, Err: err})
		}
		if got := strings.Count(out.String(), "\n"); got != want {
			t.Fatalf("%d lines; want %d:\n%s", got, want, &out)
		}
		in.outage.logged = in.outage.logged.Add(-outageEvery)
	}
	sources := []group.SourceStatus{{State: "reading"}, {State: "idle"}}
	early := in.alarms(sources)
	in.faultSince = in.faultSince.Add(-outageEvery)
	if late := in.alarms(sources); len(early) != 0 || len(late) != 1 || late[0].Code != "input_stalled" {
		t.Errorf("alarms at once = %v, later = %v; want none, then input_stalled", early, late)
	}
}
