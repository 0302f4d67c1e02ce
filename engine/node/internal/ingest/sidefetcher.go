package ingest

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
)

// SideFetcher is a second connection to Kafka, for work that must not hold up the [Poller]:
// committing offsets and rereading single records. It connects on first use and serves one
// caller at a time.
type SideFetcher struct {
	cfg      *config.Config
	replicas *replica.Set
	kafka    *KafkaHealth
	topics   *Topics
	open     *OpenPartitions

	mu      sync.Mutex // held while fetcher is in use
	fetcher connectors.Fetcher
}

// NewSideFetcher returns a side fetcher that has not connected. [Inputs.Run] closes it.
func NewSideFetcher(cfg *config.Config, replicas *replica.Set, kafka *KafkaHealth, topics *Topics, open *OpenPartitions) *SideFetcher {
	return &SideFetcher{cfg: cfg, replicas: replicas, kafka: kafka, topics: topics, open: open}
}

const (
	commitEvery = 5 * time.Second
	// Kafka forgets the offsets of a group without members after offsets.retention.minutes: a
	// week by default, but often a day.
	recommitEvery = 12 * time.Hour
)

var errNoInputs = errors.New("this node has no inputs")

func (sf *SideFetcher) withFetcher(fn func(f connectors.Fetcher) error) error {
	if sf.cfg.NewFetcher == nil {
		return errNoInputs
	}
	sf.mu.Lock()
	defer sf.mu.Unlock()
	if sf.fetcher == nil {
		f, err := sf.cfg.NewFetcher()
		if err != nil {
			return err
		}
		sf.fetcher = f
	}
	return fn(sf.fetcher)
}

func (sf *SideFetcher) close() {
	sf.mu.Lock()
	defer sf.mu.Unlock()
	if sf.fetcher != nil {
		sf.fetcher.Close()
		sf.fetcher = nil
	}
}

// RereadRecord reads a dead letter's record from Kafka again, and decodes it by its topic's newest mapping.
func (sf *SideFetcher) RereadRecord(ctx context.Context, d *operators.DeadLetter) ([]operators.Event, error) {
	at := connectors.PartitionID{Topic: kafkaName(sf.cfg, d.Cause.Topic), TopicID: d.TopicID, Partition: int32(d.Cause.Partition)}
	if err := sf.topics.adoptNewestList(ctx); err != nil {
		return nil, err
	}
	topic := sf.topics.table.Load().findTopic(at.Topic)
	if topic == nil { // it was removed
		return nil, connectors.ErrTopicChanged
	}
	var record connectors.RawRecord
	err := sf.withFetcher(func(f connectors.Fetcher) (err error) {
		record, err = f.ReadOne(ctx, at, d.Cause.Offset)
		return err
	})
	record.Partition = at.Partition
	if err == nil {
		err = topic.prepareRecord(ctx, &record)
	}
	if err != nil {
		return nil, err
	}
	decoder, err := sf.findDecoder(ctx, topic, core.Partition{Topic: d.Cause.Topic, TopicID: d.TopicID, Partition: d.Cause.Partition})
	if err != nil {
		return nil, err
	}
	var events []operators.Event
	decoder.Decode(d.Cause.Topic, &record, func(e operators.Event) {
		e.Offset = d.Cause.Offset
		events = append(events, e)
	})
	return events, nil
}

// findDecoder returns the decoder that the [Poller] uses for a partition. Only a mapping's ids need the shift.
func (sf *SideFetcher) findDecoder(ctx context.Context, t *inputTopic, p core.Partition) (connectors.Decoder, error) {
	if t.Mapping == "" {
		return t.decoder, nil
	}
	shift, err := sf.open.fetchIDShift(ctx, p)
	return shiftDecoder(t.decoder, shift), err
}

// commitOffsets publishes the positions of the groups that are led here until ctx ends. They
// serve lag dashboards and are never read back.
func (sf *SideFetcher) commitOffsets(ctx context.Context) {
	var committed committedOffsets
	var last error
	for wait.Sleep(ctx, commitEvery) {
		next := map[connectors.PartitionID]int64{}
		for _, g := range sf.replicas.All() {
			if !g.Leading() {
				continue
			}
			for _, p := range g.Partitions() {
				next[kafkaPartition(sf.cfg, p.Partition)] = p.Next
			}
		}
		committed.dropUnchanged(next, time.Now())
		if len(next) == 0 {
			continue
		}
		err := sf.withFetcher(func(f connectors.Fetcher) error { return f.CommitOffsets(ctx, next) })
		if err == nil {
			maps.Copy(committed.offsets, next)
		} else if ctx.Err() == nil && !sf.kafka.WarnedRecently() && (last == nil || last.Error() != err.Error()) {
			sf.cfg.Log.Warn("cannot commit consumer group offsets to kafka; only lag dashboards are affected", "err", err)
		}
		last = err
	}
}

// committedOffsets are the offsets that were committed recently.
type committedOffsets struct {
	offsets map[connectors.PartitionID]int64
	since   time.Time
}

// dropUnchanged removes from next what need not be committed now.
func (c *committedOffsets) dropUnchanged(next map[connectors.PartitionID]int64, now time.Time) {
	if now.Sub(c.since) >= recommitEvery {
		c.offsets, c.since = map[connectors.PartitionID]int64{}, now
	}
	maps.DeleteFunc(next, func(id connectors.PartitionID, offset int64) bool {
		before, ok := c.offsets[id]
		return ok && before == offset
	})
}
