package node

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/internal/testing/heldport"
)

func newAdmin(t testing.TB, broker string) *kadm.Client {
	t.Helper()
	c, err := kgo.NewClient(kgo.SeedBrokers(broker))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return kadm.NewClient(c)
}

// inputState is the state of the first input whose state has a prefix.
func (r *running) inputState(prefix string) (connectors.InputStatus, bool) {
	s, err := r.Status(patient(r.t))
	if err != nil {
		r.t.Fatal(err)
	}
	for _, in := range s.Inputs {
		if strings.HasPrefix(in.State, prefix) {
			return in, true
		}
	}
	return connectors.InputStatus{}, false
}

// TestGap has retention delete records before they were read.
func TestGap(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), b.Addr())
	produce(t, b.Addr(), lines(0, 30)...)
	r := start(t, cfg)
	r.ready()
	expectOnce(t, b.Addr(), "a", 30)
	r.mustEnd()

	produce(t, b.Addr(), lines(30, 60)...)
	var upTo kadm.Offsets
	upTo.AddOffset("t.numbers", 0, 15, -1) // five of partition 0 are lost
	if _, err := newAdmin(t, b.Addr()).DeleteRecords(patient(t), upTo); err != nil {
		t.Fatal(err)
	}
	r = start(t, cfg)
	r.ready()
	expectOnce(t, b.Addr(), "a", 50) // the other two partitions go on
	var in connectors.InputStatus
	eventually(t, "the stop", func() (ok bool) { in, ok = r.inputState("stopped: retention"); return ok })
	r.awaitAlarm("input_stopped", false)
	if in.Partition != 0 || in.Next != 10 || !strings.Contains(in.State, "10-14") {
		t.Errorf("stopped input is %+v; want partition 0 at 10, with 10-14 gone", in)
	}
	r.mustEnd()

	cfg.OnGap = GapSkip
	r = start(t, cfg)
	r.ready()
	expectOnce(t, b.Addr(), "a", 55)
	if n := r.applied(); n != 55 {
		t.Errorf("%d events applied; want 55", n)
	}
	r.mustEnd()
}

// TestTopicMadeAnew deletes an input topic and makes another of the same name.
func TestTopicMadeAnew(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	cfg := newConfig(t, t.TempDir(), b.Addr())
	produce(t, b.Addr(), lines(0, 30)...)
	r := start(t, cfg)
	r.ready()
	expectOnce(t, b.Addr(), "a", 30)
	adm := newAdmin(t, b.Addr())
	if _, err := adm.DeleteTopics(patient(t), "t.numbers"); err != nil {
		t.Fatal(err)
	}
	if _, err := adm.CreateTopics(patient(t), partitions, 1, nil, "t.numbers"); err != nil {
		t.Fatal(err)
	}
	produce(t, b.Addr(), countertest.Line("new", "a", 1))
	eventually(t, "the stop", func() bool {
		_, ok := r.inputState("stopped: the topic was re-created")
		return ok
	})
	r.mustEnd()

	cfg.OnGap = GapSkip
	r = start(t, cfg)
	r.ready()
	expectOnce(t, b.Addr(), "a", 31)
	eventually(t, "the old partitions closed", func() bool { return len(r.replicas.Group(0).Partitions()) == partitions })
	var next, applied, replaced int64
	status, err := r.Status(patient(t))
	for _, in := range status.Inputs {
		next, applied = next+in.Next, applied+in.Applied
		if in.State == "replaced" {
			replaced++
		}
	}
	if err != nil || next != 31 || applied != 31 || replaced != partitions {
		t.Errorf("inputs %+v, %v; want 31 records applied from both generations of the topic", status.Inputs, err)
	}
	r.mustEnd()

	cfg.OnGap = GapStop // the accepted gap does not come back
	r = start(t, cfg)
	produce(t, b.Addr(), countertest.Line("newer", "a", 1))
	expectOnce(t, b.Addr(), "a", 32)
	r.awaitAlarm("", true)
	r.mustEnd()
}

// TestNewPartitions finds partitions that are added while the node runs.
func TestNewPartitions(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	r := start(t, newConfig(t, t.TempDir(), b.Addr()))
	r.ready()
	adm := newAdmin(t, b.Addr())
	if _, err := adm.CreatePartitions(patient(t), 1, "t.numbers"); err != nil {
		t.Fatal(err)
	}
	p, err := kgo.NewClient(kgo.SeedBrokers(b.Addr()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	eventually(t, "a record in the new partition", func() bool {
		return p.ProduceSync(patient(t), &kgo.Record{Topic: "t.numbers", Partition: partitions, Value: countertest.Line("x", "a", 1)}).FirstErr() == nil
	})
	expectOnce(t, b.Addr(), "a", 1)
	r.mustEnd()
}

func TestBrokerAway(t *testing.T) {
	t.Parallel()
	away := heldport.Take(t)
	r := start(t, newConfig(t, t.TempDir(), away.Addr()))
	eventually(t, "a reason for not being ready", func() bool {
		s, err := r.Status(patient(t))
		return err == nil && strings.HasPrefix(s.NotReady, "inputs: ") && r.replicas.Group(0).Leading()
	})
	// Events of the API are decided meanwhile; their records wait.
	if reply, err := r.Submit(patient(t), countertest.Event("1", "a", 1), true); err != nil || reply.Decision == "" {
		t.Errorf("Submit without a broker = %+v, %v; want a decision", reply, err)
	}
	b := startBroker(t, away.Number, allTopics...)
	r.ready()
	expectOnce(t, b.Addr(), "a", 1)
	r.mustEnd()
}

func TestReplayClockWaitsForAllTopics(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, "t.totals", "t.dead-letters")
	cfg := newConfig(t, t.TempDir(), b.Addr())
	cfg.Clock = ClockReplay
	r := start(t, cfg)
	eventually(t, "the reason", func() bool { return strings.Contains(r.readiness.WhyNotReady(), "t.numbers") })
	r.mustEnd()
}
