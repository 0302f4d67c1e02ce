package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// renamer is a mapping that gives all events one name. Records of the name "new" need a schema.
type renamer struct {
	name            string
	away, hasSchema *atomic.Bool
}

func useRenamer(cfg *Config, away *atomic.Bool) {
	cfg.NewDecoder = func(t connectors.Topic) (connectors.Decoder, error) {
		if t.Mapping == "bad" {
			return nil, errors.New("a bad mapping")
		}
		return renamer{t.Mapping, away, new(atomic.Bool)}, nil
	}
}

func (m renamer) Decode(topic string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	return countertest.Codec{}.Decode(topic, r, func(e operators.Event) {
		if m.IsPrepared(r) {
			e.Payload.Value.(*countertest.Added).Name = m.name
		}
		emit(e)
	})
}

func (m renamer) IsPrepared(r *connectors.RawRecord) bool {
	return m.hasSchema.Load() || !strings.HasPrefix(string(r.Value), "new ")
}

func (m renamer) Prepare(context.Context, *connectors.RawRecord) error {
	if m.away.Load() {
		return errors.New("the registry is away")
	}
	m.hasSchema.Store(true)
	return nil
}

var lastRecordID atomic.Int64

// produceTo writes one record to each partition of a topic, which it creates if necessary.
func (r *rig) produceTo(topic, name string, at time.Time) {
	r.t.Helper()
	if _, err := newAdmin(r.t, r.broker.Addr()).CreateTopics(patient(r.t), partitions, 1, nil, topic); err != nil {
		r.t.Fatal(err)
	}
	p, err := kgo.NewClient(kgo.SeedBrokers(r.broker.Addr()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		r.t.Fatal(err)
	}
	defer p.Close()
	for n := range int32(partitions) {
		record := &kgo.Record{Topic: topic, Partition: n, Timestamp: at, Value: fmt.Appendf(nil, "%s 1 r%d %d", name, lastRecordID.Add(1), at.UnixMicro())}
		if err := p.ProduceSync(patient(r.t), record).FirstErr(); err != nil {
			r.t.Fatal(err)
		}
	}
}

// putTopic asks again if a group is unavailable or the outcome is unknown, as those errors tell a client to.
func (r *rig) putTopic(i int, name, start, mapping string) {
	r.t.Helper()
	eventually(r.t, "the topic "+name+" to be put", func() bool {
		_, err := r.nodes[i].PutTopic(patient(r.t), connectors.Topic{Name: name, Input: countertest.Input, Start: start, Mapping: mapping})
		if err != nil && !leaderless(err) {
			r.t.Fatal(err)
		}
		return err == nil
	})
}

// removeTopic asks again as putTopic does. Only a try that succeeds has waited until no group reads the topic. So if
// an earlier one has removed it after all, the topic is put back with its mapping, and removed once more.
func (r *rig) removeTopic(i int, name, mapping string) {
	r.t.Helper()
	tries := 0
	eventually(r.t, "the topic "+name+" to be removed", func() bool {
		tries++
		err := r.nodes[i].RemoveTopic(patient(r.t), name)
		switch {
		case tries > 1 && errors.Is(err, connectors.ErrNotFound):
			r.putTopic(i, name, "latest", mapping)
		case err != nil && !leaderless(err):
			r.t.Fatal(err)
		}
		return err == nil
	})
}

func (r *rig) awaitSum(name string, want int64) {
	r.t.Helper()
	eventually(r.t, fmt.Sprint(name, " = ", want), func() bool { return r.sum(0, name, connectors.Stale) == want })
}

func TestAllNodesReadAnAddedTopicAlike(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) {
		cfg.Groups, cfg.BalanceEvery = 3, 100*time.Millisecond
		useRenamer(cfg, new(atomic.Bool))
	})
	r.spread(3)
	r.produceTo("shop", "old", time.Now())
	r.putTopic(1, "shop", "latest", "a")
	r.produceTo("shop", "x", time.Now())
	r.awaitSum("a", 3)

	r.stop(2) // it misses the next mapping, and leads again later
	r.ready()
	r.putTopic(0, "shop", "latest", "b")
	r.produceTo("shop", "x", time.Now())
	r.awaitSum("b", 3)
	r.start(2)
	r.ready()
	r.spread(3)
	r.produceTo("shop", "new", time.Now())
	r.awaitSum("b", 6)

	r.removeTopic(2, "shop", "b")
	r.produceTo("shop", "x", time.Now())
	r.putTopic(1, "shop", "earliest", "c")
	r.awaitSum("c", 3)
	r.putTopic(1, "t.numbers", "", "c")
	r.produceTo("t.numbers", "x", time.Now())
	r.awaitSum("c", 6)
	r.awaitSum("a", 3)
	r.awaitSum("b", 6)
	r.same()
}

func startRenamingNode(t *testing.T, away *atomic.Bool) *rig {
	r := newRig(t, 1, func(_ int, cfg *Config) { useRenamer(cfg, away) })
	r.startAll()
	r.ready()
	return r
}

func TestTopicsBeginAtTheirStarts(t *testing.T) {
	t.Parallel()
	r, now := startRenamingNode(t, nil), time.Now()
	for i, tt := range []struct {
		start   string
		skipped int64
	}{{"earliest", 0}, {"1", 3}, {"0:0,1:1,2:1", 2}, {now.Add(-time.Minute).Format(time.RFC3339), 3}} {
		topic := fmt.Sprint("shop", i)
		r.produceTo(topic, topic+"-old", now.Add(-time.Hour))
		r.produceTo(topic, topic, now)
		r.putTopic(0, topic, tt.start, "")
		r.awaitSum(topic, 3)
		r.awaitSum(topic+"-old", 3-tt.skipped)
	}
	r.produceTo("shop", "x", now)
	for want, topic := range map[string]connectors.Topic{
		"start is missing": {Name: "shop"}, "from 0 to 1": {Name: "shop", Start: "2"}, "partition 1 needs": {Name: "shop", Start: "0:1"},
		"is not earliest": {Name: "shop", Start: "today"}, "a bad mapping": {Name: "shop", Mapping: "bad"}, "does not exist": {Name: "none", Start: "latest"},
		"topics.totals": {Name: "t.totals"}, "start.numbers": {Name: "t.numbers", Start: "1"}, "cannot be rewound": {Name: "shop1", Start: "earliest"}, "not a name": {Name: "a:b"},
	} {
		topic.Input = countertest.Input
		if _, err := r.nodes[0].PutTopic(patient(t), topic); !errors.Is(err, connectors.ErrTopicInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("PutTopic(%+v) = %v; want %q", topic, err, want)
		}
	}
	r.putTopic(0, "shop", now.Add(time.Hour).Format(time.RFC3339), "")
	eventually(t, "the wait for the start", func() bool { _, ok := r.nodes[0].inputState("waiting: its start"); return ok })
}

func TestUnpreparedRecordPausesOnlyItsTopic(t *testing.T) {
	t.Parallel()
	var away atomic.Bool
	away.Store(true)
	r := startRenamingNode(t, &away)
	for _, name := range []string{"x", "new", "x"} {
		r.produceTo("shop", name, time.Now())
	}
	r.putTopic(0, "shop", "earliest", "a")
	r.nodes[0].awaitAlarm("input_stalled", false)
	r.produceTo("t.numbers", "b", time.Now())
	r.awaitSum("b", 3)
	r.awaitSum("a", 3)
	away.Store(false)
	r.awaitSum("a", 9)
}

// slowCompiler is a renamer whose schema is compiled once a context has ended. Like a real one, it ignores its deadline.
type slowCompiler struct {
	renamer
	compiling context.Context
}

func (m slowCompiler) IsCompiling(*connectors.RawRecord) bool { return m.compiling.Err() == nil }

func (m slowCompiler) Prepare(ctx context.Context, r *connectors.RawRecord) error {
	<-m.compiling.Done()
	return m.renamer.Prepare(ctx, r)
}

func TestSchemaIsCompiledBesideOtherTopics(t *testing.T) {
	t.Parallel()
	compiling, endCompiling := context.WithCancel(t.Context())
	defer endCompiling()
	r := newRig(t, 1, func(_ int, cfg *Config) {
		cfg.NewDecoder = func(t connectors.Topic) (connectors.Decoder, error) {
			return slowCompiler{renamer{t.Mapping, new(atomic.Bool), new(atomic.Bool)}, compiling}, nil
		}
	})
	r.startAll()
	r.ready()
	r.produceTo("shop", "new", time.Now())
	r.putTopic(0, "shop", "earliest", "a")
	eventually(t, "the wait for the compiler", func() bool {
		_, ok := r.nodes[0].inputState("waiting: a record can't be decoded yet: its schema is still being compiled")
		return ok
	})
	r.produceTo("t.numbers", "b", time.Now())
	r.awaitSum("b", 3)
	endCompiling()
	r.awaitSum("a", 3)
}

func TestReplayGoesLiveOnOtherTopics(t *testing.T) {
	t.Parallel()
	r, past := newRig(t, 1, func(_ int, cfg *Config) { cfg.Groups, cfg.Clock = 2, ClockReplay }), time.Now().AddDate(-2, 0, 0)
	r.produceTo("t.numbers", "a", past)
	r.produceTo("t.numbers", "end", past.Add(time.Hour))
	r.startAll()
	r.ready()
	r.awaitSum("a", 3)
	dir := r.save(0)
	r.stop(0)

	r.produceTo("shop", "old", time.Now().Add(-time.Hour))
	cfg := &r.cfgs[0]
	cfg.Dir, cfg.Clock, cfg.Topics[countertest.Input] = filepath.Join(t.TempDir(), "node"), ClockWall, "shop"
	cfg.Starts = map[string]string{countertest.Input: time.Now().Add(-time.Minute).Format(time.RFC3339)}
	restoreNode(t, *cfg, dir)
	r.startAll()
	r.ready()
	eventually(t, "the present, which no record has confirmed", func() bool {
		s, err := r.nodes[0].Status(patient(t))
		return err == nil && min(s.Groups[0].LogTime, s.Groups[1].LogTime) > state.TimeOf(time.Now())-state.Minute
	})
	r.produceTo("shop", "a", time.Now())
	r.awaitSum("a", 6)
	r.awaitSum("old", 0)
}

func TestRecreatedTopicBeginsAtItsFirstRecord(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(_ int, cfg *Config) { cfg.OnGap = GapSkip })
	r.startAll()
	r.ready()
	r.produceTo("shop", "old", time.Now())
	r.putTopic(0, "shop", "latest", "")
	if _, err := newAdmin(t, r.broker.Addr()).DeleteTopics(patient(t), "shop"); err != nil {
		t.Fatal(err)
	}
	r.produceTo("shop", "a", time.Now())
	r.awaitSum("a", 3)
}

// hindered is a fetcher that finds no offsets, and has no right on the topic "denied".
type hindered struct{ connectors.Fetcher }

func (h hindered) Describe(ctx context.Context, topics []string) ([]connectors.TopicInfo, error) {
	infos, err := h.Fetcher.Describe(ctx, topics)
	if err == nil && slices.Contains(topics, "denied") {
		err = &connectors.DeniedError{Topics: []string{"denied"}}
	}
	return infos, err
}

func TestUnreadableAddedTopicsStopNoOthers(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(_ int, cfg *Config) {
		open, plan := cfg.NewFetcher, *cfg.Plan
		cfg.Plan, plan.Topics = &plan, slices.Clone(plan.Topics)
		for i := range plan.Topics {
			plan.Topics[i].First = plan.Topics[i].Input
		}
		cfg.NewFetcher = func() (connectors.Fetcher, error) {
			f, err := open()
			return hindered{f}, err
		}
	})
	r.startAll()
	r.ready()
	r.produceTo("shop", "x", time.Now())
	r.putTopic(0, "shop", "2020-01-01T00:00:00Z", "")
	r.putTopic(0, "denied", "earliest", "")
	r.stop(0)
	r.start(0)
	r.ready()
	r.produceTo("t.numbers", "a", time.Now())
	r.awaitSum("a", 3)
	eventually(t, "the reason", func() bool { _, ok := r.nodes[0].inputState("waiting: cannot find the start offset"); return ok })
}
