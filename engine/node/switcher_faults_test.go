package node

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
)

// startForFailover starts a single node with a resend window of an hour.
func startForFailover(t *testing.T, groups int, configure func(cfg *Config)) *rig {
	r := newRig(t, 1, func(i int, cfg *Config) {
		configureFailover(t, groups, time.Hour)(i, cfg)
		cfg.Join = nil
		configure(cfg)
	})
	r.restartOn(r.broker)
	r.nodes[0].ready()
	return r
}

func (r *running) mustSwitch() {
	r.t.Helper()
	if _, err := r.switchKafka(connectors.SwitchRequest{}); err != nil {
		r.t.Fatal(err)
	}
}

func (r *running) mustDryRun() connectors.SwitchReport {
	r.t.Helper()
	report, err := r.switchKafka(connectors.SwitchRequest{DryRun: true})
	if err != nil {
		r.t.Fatal(err)
	}
	return report
}

// expectTotalsInOrder fails unless the broker has the totals from 1 to last, each once.
func (r *rig) expectTotalsInOrder(last int) {
	r.t.Helper()
	r.expect("a", last)
	for i, value := range consume(r.t, r.broker.Addr(), "t.totals", last) {
		if value != fmt.Sprint("a=", i+1) {
			r.t.Fatalf("record %d is %s; want the totals in order", i+1, value)
		}
	}
}

// The node stops as soon as it has logged a step, so the other groups and partitions have not taken that step.
func TestInterruptedSwitchIsFinishedByAnother(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for step, message := range map[string]string{
		"records are resent":   "the new Kafka cluster lacked output records",
		"one group delivers":   "delivery switched to another Kafka cluster",
		"all groups deliver":   "switching the inputs to a mirror",
		"one input is resumed": "input resumed by command",
	} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			const groups = 2
			r := startForFailover(t, groups, func(*Config) {})
			old, at := r.broker.Addr(), time.Now()
			produceIdentical(t, old, at.Add(-time.Second), 1)
			produceIdentical(t, old, at, 4)
			r.expect("a", 15)
			r.stopWhenBound()
			produceIdentical(t, old, at, 2)
			var interrupted *running
			var isSprung atomic.Bool
			r.cfgs[0].Log = trapLog(message, func() {
				if !isSprung.Swap(true) {
					interrupted.stop()
				}
			})
			r.restartOn(startMirror(t, old, groups, copyTotals(8)))
			interrupted = r.nodes[0]
			interrupted.awaitAlarm("delivery_stopped", false)
			eventually(t, "the interruption", func() bool {
				report, err := interrupted.SwitchKafka(patient(t), connectors.SwitchRequest{ID: "first"})
				if report.Done {
					t.Fatalf("switch = %+v; want it interrupted", report)
				}
				return err != nil
			})
			if !isSprung.Load() {
				t.Fatal("the switch has failed before the step")
			}
			r.stopAll()
			r.startAll()
			r.nodes[0].mustSwitch()
			produceIdentical(t, r.broker.Addr(), time.Now(), 1)
			r.expectTotalsInOrder(15 + 3*partitions)
			r.nodes[0].awaitAlarm("", true)
		})
	}
}

func TestSwitchAndFailBack(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, delivery := range []string{ExactlyOnce, AtLeastOnce} {
		t.Run(delivery, func(t *testing.T) {
			t.Parallel()
			r := startForFailover(t, 1, func(cfg *Config) { cfg.Delivery = delivery })
			total := 0
			produceMore := func(at time.Time) {
				produceIdentical(t, r.broker.Addr(), at, 2)
				total += 2 * partitions
			}
			produceMore(time.Now().Add(-time.Second))
			for _, cluster := range []string{"standby", "anabranch-embedded"} { // the second id is the first broker's
				produceMore(time.Now())
				r.expect("a", total)
				r.awaitAcknowledged()
				r.stopAll()
				mirrored := total - 4
				produceMore(time.Now())
				r.restartOn(startMirrorAs(t, cluster, r.broker.Addr(), 1, copyTotals(mirrored)))
				report := r.nodes[0].mustDryRun()
				r.nodes[0].mustSwitch()
				if report.Cluster != cluster || findOutput(report, "t.totals").Resent != 4 || len(report.Warnings) > 0 {
					t.Errorf("switch = %+v; want 4 totals resent to %s", report, cluster)
				}
				r.expectTotalsInOrder(total)
			}
			r.nodes[0].awaitAlarm("", true)
		})
	}
}

// awaitAcknowledged waits until the first group's log says that all of its output was delivered.
func (r *rig) awaitAcknowledged() {
	r.t.Helper()
	eventually(r.t, "an empty outbox", func() bool {
		s, err := r.nodes[0].Status(r.t.Context())
		return err == nil && s.Groups[0].OutboxRecords == 0
	})
}

// The mirror stalled before the window begins, in a topic that has had no record since.
func TestSwitchWarnsOfGapsBeforeTheWindow(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := startForFailover(t, 1, func(cfg *Config) { cfg.ResendWindow = 0 })
	old := r.broker.Addr()
	r.nodes[0].outcome("negative", "b", -60*24*time.Hour)
	consume(t, old, "t.dead-letters", 1)
	r.awaitAcknowledged()
	r.stopAll()
	r.cfgs[0].ResendWindow = time.Hour
	r.startAll()
	for total := 1; total <= 2; total++ { // the leader has set the window by the time it acknowledges the first
		r.nodes[0].outcome(fmt.Sprint(total), "a", 0)
		r.expect("a", total)
		r.awaitAcknowledged()
	}
	r.stopAll()
	r.restartOn(startMirror(t, old, 1, func(topic string, _ int32) int {
		if topic == "t.dead-letters" {
			return 0
		}
		return math.MaxInt
	}))
	if report := r.nodes[0].mustDryRun(); !strings.Contains(fmt.Sprint(report.Warnings), "may lack some: t.dead-letters") {
		t.Errorf("switch = %+v; want a warning about the dead letters", report)
	}
}

// The output topics are complete, so only an input topic shows that the mirror is running.
func TestSwitchRefusesWhileAppliedRecordsAreMirrored(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := startForFailover(t, 1, func(*Config) {})
	old, at := r.broker.Addr(), time.Now()
	produceIdentical(t, old, at, 10)
	r.expect("a", 30)
	r.stopAll()
	mirror := startMirror(t, old, 1, func(topic string, _ int32) int {
		if topic == "t.numbers" {
			return 3
		}
		return math.MaxInt
	})
	r.broker = mirror
	connectTo(&r.cfgs[0], mirror.Addr())
	// The command watches the output topics between its two searches of the inputs.
	newFetcher := r.cfgs[0].NewFetcher
	copyMore := sync.OnceFunc(func() { produceIdentical(t, mirror.Addr(), at, 1) })
	r.cfgs[0].NewFetcher = func() (connectors.Fetcher, error) {
		f, err := newFetcher()
		return &watchedFetcher{Fetcher: f.(*kafka.Fetcher), onOutputsAfterInputs: copyMore}, err
	}
	r.startAll()
	_, err := r.nodes[0].switchKafka(connectors.SwitchRequest{})
	if err == nil || !strings.Contains(err.Error(), "stop the mirror") {
		t.Fatalf("switch = %v; want a refusal", err)
	}
	r.nodes[0].mustSwitch()
	produceIdentical(t, mirror.Addr(), time.Now(), 1)
	r.expectTotalsInOrder(30 + partitions)
}

// watchedFetcher notices when the output topics are described after the input topic.
type watchedFetcher struct {
	*kafka.Fetcher
	onOutputsAfterInputs func()
	hasSeenInputs        atomic.Bool
}

// Describe implements [connectors.Fetcher].
func (f *watchedFetcher) Describe(ctx context.Context, topics []string) ([]connectors.TopicInfo, error) {
	if slices.Contains(topics, "t.numbers") {
		f.hasSeenInputs.Store(true)
	} else if f.hasSeenInputs.Load() && slices.Contains(topics, "t.totals") {
		f.onOutputsAfterInputs()
	}
	return f.Fetcher.Describe(ctx, topics)
}

// oneTransaction decodes all records as changes of one compressed MySQL transaction. A record's key has its row, and
// the row's values before and after.
type oneTransaction struct{ connectors.Decoder }

// Decode implements [connectors.Decoder].
func (d oneTransaction) Decode(topic string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	b := &operators.Binlog{Position: "binlog.1 4", HasDefaultID: true}
	if _, err := fmt.Sscan(string(r.Key), &b.Row, &b.Before, &b.After); err != nil {
		panic(err)
	}
	b.Record = 10*b.Row + b.After
	return d.Decoder.Decode(topic, r, func(e operators.Event) {
		e.ID, e.Change = fmt.Sprint(b.Record), &operators.Change{Binlog: b}
		emit(e)
	})
}

// Each row is changed from 5 to 3 and back before the switch, and to 3 again after it. That last record equals the
// first, and is no duplicate.
func TestSwitchWithinALargeMySQLTransaction(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const rows = 500 // their marks fill several pages
	r := startForFailover(t, 2, func(cfg *Config) { cfg.Decoder = oneTransaction{cfg.Decoder} })
	changeRows := func(before, after int) {
		var records []*kgo.Record
		for row := range rows {
			records = append(records, &kgo.Record{Topic: "t.numbers", Key: fmt.Appendln(nil, row+1, before, after),
				Value: countertest.Line("-", "a", 1)})
		}
		if err := newManualClient(t, r.broker.Addr()).ProduceSync(patient(t), records...).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	changeRows(5, 3)
	changeRows(3, 5)
	r.expect("a", 2*rows)
	r.stopWhenBound()
	r.restartOn(startMirror(t, r.broker.Addr(), 2, copyAll))
	r.nodes[0].mustSwitch()
	changeRows(5, 3)
	r.expect("a", 3*rows)
}
