package node

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/kafka/embedded"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// offsetIDs gives events the ids that a mapping without an id gives them.
type offsetIDs struct{ connectors.Decoder }

// Decode implements [connectors.Decoder]. A record's key is its partition.
func (d offsetIDs) Decode(topic string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	return d.Decoder.Decode(topic, r, func(e operators.Event) {
		e.ID = fmt.Sprintf("%s-%d-%d", r.Key, r.Offset, r.Time)
		emit(e)
	})
}

func newManualClient(t *testing.T, broker string) *kgo.Client {
	c, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// produceIdentical writes records that only their offsets tell apart.
func produceIdentical(t *testing.T, broker string, at time.Time, perPartition int) {
	var records []*kgo.Record
	for i := range perPartition * partitions {
		records = append(records, &kgo.Record{Topic: "t.numbers", Partition: int32(i % partitions), Timestamp: at,
			Key: fmt.Append(nil, i%partitions), Value: fmt.Appendf(nil, "a 1 - %d", at.UnixMicro())})
	}
	if err := newManualClient(t, broker).ProduceSync(patient(t), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// startMirror returns another Kafka cluster with copies of a broker's topics. limit says how many records of a
// partition are copied. The first record of the input is left out, as if it had expired, so the offsets are lower.
func startMirror(t *testing.T, from string, groups int, limit copyLimit) *embedded.Broker {
	return startMirrorAs(t, "standby", from, groups, limit)
}

type copyLimit func(topic string, partition int32) int

func copyAll(string, int32) int { return math.MaxInt }

// copyTotals returns a limit that only holds back the topic of the totals.
func copyTotals(count int) copyLimit {
	return func(topic string, _ int32) int {
		if topic == "t.totals" {
			return count
		}
		return math.MaxInt
	}
}

func startMirrorAs(t *testing.T, cluster, from string, groups int, limit copyLimit) *embedded.Broker {
	progress := kafka.SharedProgressTopic("test")
	cfg := embedded.Config{ClusterID: cluster}
	cfg.Topics = []embedded.Topic{{Name: progress, Partitions: int32(groups), Compacted: true}}
	for _, name := range allTopics {
		cfg.Topics = append(cfg.Topics, embedded.Topic{Name: name, Partitions: partitions})
	}
	mirror, err := embedded.Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := mirror.Close(); err != nil {
			t.Error(err)
		}
	})
	var copies []*kgo.Record
	counts := map[connectors.PartitionID]int{}
	err = kafka.ReadSince(patient(t), kafka.Config{Brokers: []string{from}}, append([]string{progress}, allTopics...), 0,
		func(id connectors.PartitionID, r *connectors.RawRecord) error {
			counts[id]++
			if counts[id] <= limit(id.Topic, id.Partition) && (id.Topic != "t.numbers" || counts[id] > 1) {
				copies = append(copies, &kgo.Record{Topic: id.Topic, Partition: id.Partition, Timestamp: r.Time.Wall(),
					Key: slices.Clone(r.Key), Value: slices.Clone(r.Value)})
			}
			return nil
		})
	if err != nil {
		t.Fatal(err)
	}
	if err := newManualClient(t, mirror.Addr()).ProduceSync(patient(t), copies...).FirstErr(); err != nil {
		t.Fatal(err)
	}
	return mirror
}

func (r *rig) stopAll() {
	for i := range r.nodes {
		r.stop(i)
	}
}

// stopWhenBound stops all nodes once every group has recorded the id of the first Kafka cluster. A group without output
// may not have opened its sink before.
func (r *rig) stopWhenBound() {
	r.t.Helper()
	hasID := func(row state.StoredRow) bool { return bytes.Contains(row.Value, []byte("anabranch-embedded")) }
	for id := range r.nodes[0].cfg.Groups {
		isBound := func(n *running) bool { // only the leader responds
			rows, err := n.replicas.Group(id).ReadShardRows(patient(r.t), core.GroupShard(n.cfg.Shards, id))
			return err == nil && slices.ContainsFunc(rows, hasID)
		}
		eventually(r.t, "the id of the Kafka cluster", func() bool { return slices.ContainsFunc(r.nodes, isBound) })
	}
	r.stopAll()
}

// connectTo gives a node a broker, to which it delivers as its configuration says.
func connectTo(cfg *Config, broker string) {
	brokers := kafka.Config{Brokers: []string{broker}, Delivery: kafka.Delivery(cfg.Delivery)}
	cfg.NewFetcher = func() (connectors.Fetcher, error) { return kafka.NewFetcher(brokers) }
	cfg.NewSink = func(o SinkOptions) (connectors.Sink, error) {
		own := brokers
		own.Cluster, own.Origin, own.Incarnation = o.Cluster, o.Origin, o.Incarnation
		return kafka.NewSink(own, o.Group, o.Groups)
	}
}

// restartOn starts the stopped nodes with other brokers.
func (r *rig) restartOn(broker *embedded.Broker) {
	r.broker = broker
	for i := range r.cfgs {
		connectTo(&r.cfgs[i], broker.Addr())
	}
	r.startAll()
}

// switchKafka repeats the command as an operator would while leaders are being elected.
func (r *running) switchKafka(q connectors.SwitchRequest) (connectors.SwitchReport, error) {
	report, _, err := r.repeatSwitch(q)
	return report, err
}

// repeatSwitch also says whether the command was repeated, in which case its report may be partial.
func (r *running) repeatSwitch(q connectors.SwitchRequest) (report connectors.SwitchReport, wasRepeated bool, err error) {
	q.ID = rand.Text()
	eventually(r.t, "the end of the switch", func() bool {
		report, err = r.SwitchKafka(patient(r.t), q)
		if err != nil && leaderless(err) {
			q.ID, wasRepeated = rand.Text(), true
			return false
		}
		return report.Done || err != nil
	})
	return report, wasRepeated, err
}

func configureFailover(t *testing.T, groups int, window time.Duration) func(int, *Config) {
	return func(_ int, cfg *Config) {
		plan, err := countertest.PlanWith(func(b *topology.Builder) { topology.ResentOutput(b, countertest.Output) })
		if err != nil {
			t.Fatal(err)
		}
		cfg.Plan, cfg.Groups, cfg.ResendWindow, cfg.Decoder = plan, groups, window, offsetIDs{cfg.Decoder}
	}
}

func findOutput(report connectors.SwitchReport, topic string) (found connectors.ComparedOutput) {
	for _, output := range report.Outputs {
		if output.Topic == topic {
			found = output
		}
	}
	return found
}

// The mirror is behind in one input partition and ahead in two. It lacks output, and its progress topic is complete.
func TestSwitchToALaggingMirror(t *testing.T) {
	t.Parallel()
	for groups, onGap := range map[int]string{1: GapSkip, 3: GapStop} {
		t.Run(fmt.Sprint(groups, " groups, ", onGap), func(t *testing.T) {
			t.Parallel()
			r := startRig(t, func(i int, cfg *Config) {
				configureFailover(t, groups, time.Hour)(i, cfg)
				cfg.OnGap = onGap
			})
			old, at := r.broker.Addr(), time.Now()
			produceIdentical(t, old, at.Add(-time.Second), 1)
			produceIdentical(t, old, at, 9)
			r.expect("a", 30)
			r.nodes[0].outcome("negative", "b", -60*24*time.Hour) // a dead letter, whose topic is not resent
			consume(t, old, "t.dead-letters", 1)
			r.stopWhenBound()
			produceIdentical(t, old, at, 4)
			r.restartOn(startMirror(t, old, groups, func(topic string, partition int32) int {
				switch {
				case topic == "t.totals":
					return 18
				case topic == "t.dead-letters":
					return 0
				case topic == "t.numbers" && partition == 0:
					return 7
				}
				return math.MaxInt
			}))
			n := r.nodes[0]
			n.outcome("while stopped", "a", 0)

			dry, err := n.switchKafka(connectors.SwitchRequest{DryRun: true})
			if err != nil || len(dry.Groups) != groups || len(dry.Inputs) != partitions {
				t.Fatalf("dry run = %+v, %v; want all groups and partitions", dry, err)
			}
			if sum := r.sum(0, "a", connectors.Linearizable); sum != 31 || len(consume(t, r.broker.Addr(), "t.totals", 0)) != 18 {
				t.Fatalf("total = %d before the switch, or output was delivered; want 31, and none", sum)
			}
			report, wasRepeated, err := n.repeatSwitch(connectors.SwitchRequest{})
			isAsPlanned := slices.Equal(report.Inputs, dry.Inputs) && slices.Equal(report.Outputs, dry.Outputs)
			if err != nil || !isAsPlanned && !wasRepeated {
				t.Fatalf("switch = %+v, %v; want as in the dry run, %+v", report, err, dry)
			}
			for i, want := range []string{"behind 6", "matched 9", "matched 9"} {
				if got := fmt.Sprint(dry.Inputs[i].Method, " ", dry.Inputs[i].Offset); got != want {
					t.Errorf("partition %d: %s; want %s", i, got, want)
				}
			}
			totals, letters := findOutput(dry, "t.totals"), findOutput(dry, "t.dead-letters")
			if totals.Resent != 13 || totals.Missing != 0 || totals.IsUnchecked || letters.Resent+letters.Missing != 1 {
				t.Errorf("outputs = %+v; want 13 totals resent, and one dead letter found missing", dry.Outputs)
			}

			produceIdentical(t, r.broker.Addr(), time.Now(), 1)
			const want = 31 + 2*4 + partitions
			r.expect("a", want)
			for i, value := range consume(t, r.broker.Addr(), "t.totals", want) {
				if value != fmt.Sprint("a=", i+1) {
					t.Fatalf("record %d of the mirror is %s; want the totals in order", i+1, value)
				}
			}
			again, err := r.nodes[1].switchKafka(connectors.SwitchRequest{})
			if err != nil || len(again.Groups)+len(again.Inputs) > 0 {
				t.Errorf("second switch = %+v, %v; want nothing to do", again, err)
			}
			r.stopAll()
			r.startAll()
			produceIdentical(t, r.broker.Addr(), time.Now(), 1)
			r.expect("a", want+partitions)
			r.nodes[0].awaitAlarm("", true)
			r.same()
		})
	}
}

func TestSwitchResendsAMovedShardInOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(i int, cfg *Config) {
		configureFailover(t, 2, time.Hour)(i, cfg)
		cfg.Join = nil
	})
	r.startAll()
	n, old := r.nodes[0], r.broker.Addr()
	n.ready()
	shard := n.placements.Sharding().ShardOf("a", false)
	for i := range 4 { // each group gets two turns
		n.outcome(fmt.Sprint(i), "a", 0)
		r.expect("a", i+1)
		if err := n.Move(patient(t), int(shard), 1-n.placements.GroupOf(shard)); err != nil {
			t.Fatal(err)
		}
	}
	r.stopWhenBound()
	r.restartOn(startMirror(t, old, 2, func(string, int32) int { return 0 }))
	report, err := r.nodes[0].switchKafka(connectors.SwitchRequest{})
	got := consume(t, r.broker.Addr(), "t.totals", 0)
	if want := []string{"a=1", "a=2", "a=3", "a=4"}; err != nil || !slices.Equal(got, want) || report.Outputs[0].Resent != 4 {
		t.Errorf("switch = %+v, %v, and the mirror has %v; want %v", report, err, got, want)
	}
}

func TestSwitchWithoutAWindowReportsWhatItCannotCheck(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(i int, cfg *Config) {
		configureFailover(t, 1, 0)(i, cfg)
		cfg.Join = nil
	})
	r.startAll()
	old := r.broker.Addr()
	produceIdentical(t, old, time.Now(), 3)
	r.expect("a", 9)
	r.stopAll()
	r.restartOn(startMirror(t, old, 1, func(string, int32) int { return 5 }))
	n := r.nodes[0]
	if s := n.awaitAlarm("delivery_stopped", false); !strings.Contains(fmt.Sprint(s.Alarms), "cluster switch-kafka") {
		t.Errorf("alarms = %v; want the command named", s.Alarms)
	}
	if _, err := n.RepairProgress(patient(t)); err == nil || !strings.Contains(err.Error(), "switch-kafka") {
		t.Errorf("RepairProgress on a mirror = %v; want a refusal that names the switch", err)
	}
	if _, err := n.AcceptGaps(patient(t), nil, false); err == nil || !strings.Contains(err.Error(), "switch-kafka") {
		t.Errorf("AcceptGaps on a mirror = %v; want a refusal that names the switch", err)
	}
	for fault, q := range map[string]connectors.SwitchRequest{
		"is not an output topic":      {Resend: []string{"t.numbers"}},
		"is not an input topic":       {Starts: map[string]string{"t.totals": "latest"}},
		"needs an offset from 0 to 2": {Starts: map[string]string{"t.numbers": "1:3"}},
	} {
		if _, err := n.switchKafka(q); err == nil || !strings.Contains(err.Error(), fault) {
			t.Errorf("switch with %+v = %v; want %q", q, err, fault)
		}
	}
	report, err := n.switchKafka(connectors.SwitchRequest{Starts: map[string]string{"t.numbers": "1:2"}})
	if err != nil || report.Inputs[1].Method != connectors.ResumeGiven || report.Inputs[1].Offset != 2 {
		t.Fatalf("switch = %+v, %v; want partition 1 at the given offset", report, err)
	}
	if totals := findOutput(report, "t.totals"); !totals.IsUnchecked || totals.MirroredUntil == 0 {
		t.Errorf("totals = %+v; want them unchecked after the mirror's last record", totals)
	}
	if !strings.Contains(fmt.Sprint(report.Warnings), "t.totals has empty partitions") { // all totals have one key
		t.Errorf("warnings = %q; want one about the empty partitions", report.Warnings)
	}
	n.awaitAlarm("", true)
}

// No record has moved a bookmark, as after an upgrade.
func TestSwitchOfPartitionsWithoutABookmark(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(_ int, cfg *Config) { cfg.Join, cfg.Starts = nil, map[string]string{"numbers": "0:3,1:3,2:3"} })
	old := r.broker.Addr()
	produce(t, old, lines(0, 9)...)
	r.startAll()
	eventually(t, "all partitions known to be at their end", func() bool {
		open := r.nodes[0].replicas.Group(0).Partitions()
		return len(open) == partitions && !slices.ContainsFunc(open, func(p core.PartitionState) bool { return p.ReadAt == 0 })
	})
	r.stopAll()
	produce(t, old, lines(9, 15)...)
	r.restartOn(startMirror(t, old, 1, copyAll))
	report, err := r.nodes[0].switchKafka(connectors.SwitchRequest{})
	if err != nil || report.Inputs[0].Method != connectors.ResumeByTime {
		t.Fatalf("switch = %+v, %v; want the offsets found by time", report, err)
	}
	r.expect("a", 6)
}

func TestAcceptingAGapIsAOneTimeAct(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups = 2 })
	adm := newAdmin(t, r.broker.Addr())
	accept := func(reason string, count int) {
		t.Helper()
		var listed []connectors.Gap
		eventually(t, "a list of gaps", func() bool {
			var err error
			listed, err = r.nodes[0].AcceptGaps(patient(t), nil, true)
			return err == nil
		})
		gaps, err := r.nodes[0].AcceptGaps(patient(t), nil, false)
		if err != nil || len(gaps) != count || gaps[0].Reason != reason || !slices.Equal(gaps, listed) {
			t.Fatalf("AcceptGaps = %+v, %v after a dry run with %+v; want %d of %s", gaps, err, listed, count, reason)
		}
	}
	produce(t, r.broker.Addr(), lines(0, 6)...)
	r.expect("a", 6)

	r.stopAll()
	produce(t, r.broker.Addr(), lines(6, 12)...)
	var upTo kadm.Offsets
	upTo.AddOffset("t.numbers", 0, 3, -1) // one record is lost
	if _, err := adm.DeleteRecords(patient(t), upTo); err != nil {
		t.Fatal(err)
	}
	r.startAll()
	r.expect("a", 10)
	accept("retention", 1)
	r.expect("a", 11)

	for total := 12; total <= 13; total++ { // the second time shows that the first acceptance has not lasted
		if _, err := adm.DeleteTopics(patient(t), "t.numbers"); err != nil {
			t.Fatal(err)
		}
		if _, err := adm.CreateTopics(patient(t), partitions, 1, nil, "t.numbers"); err != nil {
			t.Fatal(err)
		}
		produce(t, r.broker.Addr(), countertest.Line(fmt.Sprint("new", total), "a", 1))
		eventually(t, "the stop", func() bool {
			return slices.ContainsFunc(r.nodes, func(n *running) bool {
				_, isStopped := n.inputState("stopped: the topic was re-created")
				return isStopped
			})
		})
		accept("topic_recreated", partitions)
		r.expect("a", total)
	}
	r.stopAll()
	r.startAll()
	for _, n := range r.nodes {
		n.awaitAlarm("", true)
	}
}
