package toolcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/xxh3"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

// loadScript writes the events that the node's Kafka does not hold yet, and returns the ends
// of the input partitions after that.
func (r *replayRun) loadScript(ctx context.Context, script *replay.Script, status *clusterStatus) (offsets, error) {
	brokers := cmp.Or(r.flags.kafka, strings.Join(status.Brokers, ","))
	if brokers == "" {
		return nil, ui.Usagef("the node at %s runs an older release that does not report its Kafka brokers; "+
			"specify them with --kafka", r.flags.client.Addr)
	}
	l := &scriptLoader{replayRun: r, script: script, status: status, cfg: kafka.Config{Brokers: strings.Split(brokers, ","), Compression: r.flags.compression}}
	var err error
	if l.admin, err = kafka.NewAdmin(l.cfg); err != nil {
		return nil, ui.Usagef("--kafka: %w", err)
	}
	defer l.admin.Close()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	l.watchdog = time.AfterFunc(r.flags.stall, func() { cancel(fmt.Errorf("no progress for %s", r.flags.stall)) })
	defer l.watchdog.Stop()
	if err := l.loadNewEvents(ctx); err != nil {
		if cause := context.Cause(ctx); errors.Is(err, context.Canceled) && cause != nil {
			err = cause
		} else if cause != nil {
			err = fmt.Errorf("%w: %w", cause, err)
		}
		return nil, fmt.Errorf("load into %s: %w", brokers, err)
	}
	return l.ends, nil
}

// scriptLoader is the part of a replay that talks to Kafka.
type scriptLoader struct {
	*replayRun
	script   *replay.Script
	status   *clusterStatus
	cfg      kafka.Config
	admin    *kafka.Admin
	producer *kafka.Producer
	watchdog *time.Timer // cancels the work, because Kafka's clients retry for ever

	target replay.Target
	topics []connectors.TopicInfo
	ends   offsets
}

func (l *scriptLoader) loadNewEvents(ctx context.Context) (err error) {
	if err := l.describeInputs(ctx); err != nil {
		return err
	}
	if !l.flags.resend {
		if err := l.skipLoaded(ctx); err != nil {
			return err
		}
		l.skipExpired()
		l.skipSuperseded()
	}
	// Unread records may be those of an interrupted replay, which still need their marks.
	if unread, _ := l.status.countUnread(l.ends); unread == 0 && countNew(l.script) == 0 {
		return nil
	}
	if l.producer, err = kafka.NewProducer(l.cfg); err != nil {
		return err
	}
	defer l.producer.Close()
	bar := ui.NewProgress(l.errs, "loading", int64(len(l.script.Events)))
	defer bar.Finish()
	if _, err := replay.Load(ctx, l, l.script, l.target, l.pace, func(done int) { bar.SetDone(int64(done)) }); err != nil {
		return err
	}
	l.ends, err = l.admin.ListEnds(ctx, l.topics)
	return err
}

// Produce implements replay.Writer. Pauses between records are the pace, not a stall.
func (l *scriptLoader) Produce(ctx context.Context, r connectors.OutRecord, partition int32) error {
	l.watchdog.Reset(l.flags.stall)
	defer l.watchdog.Stop()
	return l.producer.Produce(ctx, r, partition)
}

// Flush implements replay.Writer.
func (l *scriptLoader) Flush(ctx context.Context) error {
	l.watchdog.Reset(l.flags.stall)
	return l.producer.Flush(ctx)
}

// awaitApplied waits until the node has applied what is written so far.
func (l *scriptLoader) awaitApplied(ctx context.Context) error {
	if err := l.Flush(ctx); err != nil {
		return err
	}
	ends, err := l.admin.ListEnds(ctx, l.topics)
	if err != nil {
		return err
	}
	for least, pause := offsets(ends).sum(), time.Millisecond; ; pause = min(2*pause, pollInterval) {
		s, cause := l.fetchStatus(ctx)
		unread, where := s.countUnread(ends)
		// Messages between groups get a moment; a busy cluster always has some.
		if unread == 0 && (s.countGroups() == 1 || s.countUnsent() == 0 || pause == pollInterval) {
			return nil
		}
		if unread < least {
			least = unread
			l.watchdog.Reset(l.flags.stall)
		}
		if !wait.Sleep(ctx, pause) {
			cause = cmp.Or(cause, fmt.Errorf("%d records are not applied%s", unread, where))
			return fmt.Errorf("stopped waiting for the cluster partway through the load: %w; "+
				"the remaining events were not sent; to load them, run the command again without --resend", cause)
		}
	}
}

// describeInputs finds the input topics, and checks by their ids that they are the node's.
func (l *scriptLoader) describeInputs(ctx context.Context) (err error) {
	l.target = replay.Target{Topics: map[string]string{}, Partitions: map[string]int32{},
		Marks: l.status.Clock == node.ClockReplay, OpenEnd: l.flags.openEnd}
	if !l.target.Marks {
		l.target.AwaitApplied = l.awaitApplied
	}
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for _, t := range l.plan.Topics {
		if !t.Input {
			continue
		}
		name := l.status.findTopicName(t.Alias)
		found, err := l.admin.DescribeTopics(ctx, []string{name})
		if err != nil {
			return fmt.Errorf("not reachable: %w; set --kafka to a listener without TLS or authentication", err)
		}
		if len(found) == 0 || !l.status.readsTopic(name, found[0].TopicID) {
			return fmt.Errorf("not the Kafka that %s reads: topic %s is missing or has another id; check --kafka", l.flags.client.Addr, name)
		}
		l.topics = append(l.topics, found[0])
		l.target.Topics[t.Alias], l.target.Partitions[t.Alias] = name, found[0].Partitions
	}
	l.ends, err = l.admin.ListEnds(ctx, l.topics)
	return err
}

// skipLoaded marks the events that are on the topics. Nodes cannot do this: they forget ids
// after 48 hours of log time, and never remember those of dead letters.
func (l *scriptLoader) skipLoaded(ctx context.Context) error {
	if l.ends.sum() == 0 {
		return nil
	}
	wanted := map[xxh3.Uint128][]*replay.Event{}
	for i := range l.script.Events {
		hash := xxh3.Hash128(l.script.Events[i].Value)
		wanted[hash] = append(wanted[hash], &l.script.Events[i])
	}
	return l.scanTopics(ctx, func(value []byte) {
		hash := xxh3.Hash128(value)
		if equal := wanted[hash]; len(equal) > 0 {
			equal[0].Loaded, wanted[hash] = true, equal[1:]
			l.script.LeaveOut("events that are on the topics already (see --resend)", 1)
		}
	})
}

// scanTopics visits the records of the topics that the script has events for.
func (l *scriptLoader) scanTopics(ctx context.Context, visit func(value []byte)) error {
	fetcher, err := kafka.NewFetcher(l.cfg)
	if err != nil {
		return err
	}
	defer fetcher.Close()
	open := map[connectors.PartitionID]bool{}
	for _, t := range l.topics {
		used := slices.ContainsFunc(l.script.Events, func(e replay.Event) bool { return l.target.Topics[e.Topic] == t.Name })
		for i, start := range t.Starts {
			if p := (connectors.PartitionID{Topic: t.Name, TopicID: t.TopicID, Partition: int32(i)}); used && start < l.ends[p] {
				open[p] = true
				fetcher.Assign(p, start)
			}
		}
	}
	for len(open) > 0 {
		fetches, err := fetcher.Poll(ctx)
		if err != nil {
			return err
		}
		for _, f := range fetches {
			if f.Err != nil {
				return fmt.Errorf("read %s/%d: %w", f.Partition.Topic, f.Partition.Partition, f.Err)
			}
			for i := range f.Records {
				visit(f.Records[i].Value)
			}
			if f.Position > f.From {
				l.watchdog.Reset(l.flags.stall)
			}
			if f.Position >= l.ends[f.Partition] {
				delete(open, f.Partition)
				fetcher.Remove(f.Partition)
			}
		}
	}
	return nil
}

// skipExpired marks the events that the replay clock has passed, in topics that have lost
// records to retention: an earlier replay may have loaded them.
func (l *scriptLoader) skipExpired() {
	trimmed := map[string]bool{}
	for _, t := range l.topics {
		// Compaction may move a start too, but keeps the latest record of each key.
		trimmed[t.Name] = slices.Max(t.Starts) > 0 && t.Name != l.target.Topics["reference"]
	}
	for i := range l.script.Events {
		if e := &l.script.Events[i]; !e.Loaded && trimmed[l.target.Topics[e.Topic]] && e.Time.Before(l.status.replayTime()) {
			e.Loaded = true
			l.script.LeaveOut("events before the cluster's time that Kafka may have held and deleted (see --resend)", 1)
		}
	}
}

// skipSuperseded marks reference data of which the topic holds a later version: compaction
// has removed them, and would keep them for good if they came last.
func (l *scriptLoader) skipSuperseded() {
	loaded := map[string]bool{}
	for i, e := range slices.Backward(l.script.Events) {
		if e.Topic == "reference" && e.Loaded {
			loaded[e.Key] = e.Key != "" // batches have no key
		} else if e.Topic == "reference" && loaded[e.Key] {
			l.script.Events[i].Loaded = true
			l.script.LeaveOut("reference events with a later version on the topic (see --resend)", 1)
		}
	}
}

func countNew(script *replay.Script) (n int) {
	for i := range script.Events {
		if !script.Events[i].Loaded {
			n++
		}
	}
	return n
}
