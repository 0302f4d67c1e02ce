package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// ProgressTopic names the compacted topic that records how far each shard's outbox is
// delivered, one partition per group. Each transaction writes it together with the records it
// counts. Only clusters formed before feature.ClusterOrigin use this name; see [SharedProgressTopic].
func ProgressTopic(cluster string) string { return "anabranch." + cluster + ".progress" }

// SharedProgressTopic names the progress topic of all later clusters of a name. Its keys begin
// with the cluster's origin, which older builds could not parse in their own topic.
func SharedProgressTopic(cluster string) string { return ProgressTopic(cluster) + ".v2" }

func (s *Sink) progressTopic() string {
	if s.cfg.Origin == "" {
		return ProgressTopic(s.cfg.Cluster)
	}
	return SharedProgressTopic(s.cfg.Cluster)
}

func (s *Sink) life() connectors.Life {
	return connectors.Life{Origin: s.cfg.Origin, Incarnation: s.cfg.Incarnation}
}

func (s *Sink) progressRecord(shard uint16, number uint64) *kgo.Record {
	return &kgo.Record{Topic: s.progressTopic(), Partition: s.group, Key: s.life().ProgressKey(shard), Value: connectors.ProgressValue(number)}
}

// A progressMark is an offset in the group's progress partition, and the number of times that
// progress was reset. Offsets restart at 0 after a reset; the round keeps marks increasing.
type progressMark struct{ round, offset int64 }

// roundBits leaves room for 140 trillion records per round.
const roundBits = 47

func unpackMark(n int64) progressMark { return progressMark{n >> roundBits, n & (1<<roundBits - 1)} }
func (m progressMark) pack() int64    { return m.round<<roundBits | m.offset }

// readProgress reads what transactions of this incarnation have committed, from
// an offset on. It comes after all slots are initialised, so no transaction of
// ours is open any more.
func (s *Sink) readProgress(ctx context.Context, from int64, create, repair bool) (connectors.Progress, error) {
	progress := connectors.Progress{Through: map[uint16]uint64{}, Offset: from}
	fetcher, err := NewFetcher(s.cfg)
	if err != nil {
		return progress, err
	}
	defer fetcher.Close()
	if err := s.ensureProgressTopic(ctx, fetcher, create); err != nil {
		return progress, err
	}
	if repair {
		if err := s.abortOwnTransactions(ctx); err != nil {
			return progress, err
		}
	}
	id, start, end, err := s.awaitStableProgress(ctx, fetcher, max(from, s.next), repair)
	if err != nil {
		return progress, err
	}
	progress.Offset = max(from, start) // a compacted topic loses only what was replaced
	fetcher.Assign(id, progress.Offset)
	for progress.Offset < end {
		fetches, err := fetcher.Poll(ctx)
		if err != nil {
			return progress, err
		}
		for _, f := range fetches {
			if f.Err != nil {
				return progress, f.Err
			}
			if err := s.mergeProgress(&progress, f.Records); err != nil {
				return progress, fmt.Errorf("%s partition %d: %w: %w", id.Topic, id.Partition, err, connectors.ErrPermanent)
			}
			progress.Offset = f.Position
		}
	}
	s.topicID, s.seen = id.TopicID, progress.Offset
	return progress, nil
}

// skipProgress returns the end of the progress partition. At-least-once delivery writes no
// progress, so existing records are outdated and must not be read after a return to
// exactly-once.
func (s *Sink) skipProgress(ctx context.Context, from int64) (int64, error) {
	fetcher, err := NewFetcher(s.cfg)
	if err != nil {
		return 0, err
	}
	defer fetcher.Close()
	infos, err := fetcher.Describe(ctx, []string{s.progressTopic()})
	if err != nil || len(infos) == 0 || int(s.group) >= len(infos[0].Starts) {
		return from, err
	}
	_, last, err := listEnds(ctx, fetcher.adm, connectors.PartitionID{Topic: infos[0].Name, TopicID: infos[0].TopicID, Partition: s.group})
	return max(from, last), err
}

func (s *Sink) mergeProgress(progress *connectors.Progress, records []connectors.RawRecord) error {
	for i := range records {
		r := &records[i]
		if r.Control {
			continue
		}
		if _, err := s.life().ReadProgress(progress.Through, r.Key, r.Value); err != nil {
			return fmt.Errorf("offset %d: cluster %s: %w", r.Offset, s.cfg.Cluster, err)
		}
	}
	return nil
}

// ensureProgressTopic checks the progress topic. A missing one is created if create is set; otherwise
// the progress is lost.
func (s *Sink) ensureProgressTopic(ctx context.Context, f *Fetcher, create bool) error {
	topic := s.progressTopic()
	wanted := &Topic{Name: topic, Partitions: s.groups, Compacted: true}
	err := checkTopic(ctx, f.adm, wanted)
	for began, tries := time.Now(), 1; isTopicMissing(err) && !create; tries++ { // a broker that has just started may not know of it yet
		if time.Since(began) > s.cfg.goneAfter {
			return progressLostf("topic %s no longer exists", topic)
		}
		if !awaitRetry(ctx, tries) {
			return ctx.Err()
		}
		err = checkTopic(ctx, f.adm, wanted)
	}
	switch {
	case isTopicMissing(err): // only now is permission to create topics needed
		err = ensureTopic(ctx, f.adm, wanted)
	case errors.As(err, new(*partitionCountError)): // another cluster of the name has fewer groups
		err = growTopic(ctx, f.adm, wanted)
	}
	if err != nil && !errors.Is(err, kerr.LeaderNotAvailable) { // our own partition is asked below
		return fmt.Errorf("topic %s: %w", topic, err)
	}
	return nil
}

// awaitStableProgress waits until transactions open in the group's progress partition have ended,
// because they would hide committed progress, and returns its bounds.
func (s *Sink) awaitStableProgress(ctx context.Context, f *Fetcher, written int64, repair bool) (id connectors.PartitionID, start, end int64, err error) {
	topic := s.progressTopic()
	infos, err := f.Describe(ctx, []string{topic})
	if err != nil {
		return id, 0, 0, err
	}
	if len(infos) == 0 {
		return id, 0, 0, fmt.Errorf("topic %s: %w", topic, connectors.ErrTopicMissing)
	}
	if infos[0].Partitions <= s.group { // this broker has not heard yet that the topic has grown
		return id, 0, 0, fmt.Errorf("topic %s: %w", topic, &partitionCountError{infos[0].Partitions, s.groups})
	}
	id = connectors.PartitionID{Topic: topic, TopicID: infos[0].TopicID, Partition: s.group}
	start = infos[0].Starts[s.group]
	if s.topicID != "" && s.topicID != id.TopicID {
		return id, 0, 0, progressLostf("topic %s was deleted and re-created", topic)
	}
	// The broker ends every open transaction: ours soon, another producer's within 15 minutes by
	// default. Until then, timing out shows what delivery is waiting for.
	ctx, cancel := context.WithTimeout(ctx, 2*s.cfg.TransactionTimeout+settleTimeout)
	defer cancel()
	for began, tries := time.Now(), 1; ; tries++ {
		stable, last, err := listEnds(ctx, f.adm, id)
		if err != nil {
			return id, 0, 0, err
		}
		if tries == 1 {
			end = last // what another cluster begins later hides nothing of ours
		}
		switch overdue := time.Since(began) > s.cfg.goneAfter; {
		case last < written && overdue:
			return id, 0, 0, progressLostf("%s partition %d ends at %d, but progress was acknowledged up to %d", topic, s.group, last, written)
		case stable >= max(end, written):
			return id, start, stable, nil
		case overdue:
			if err := resolveHanging(ctx, f.adm, id, repair); err != nil {
				return id, 0, 0, err
			}
		}
		if !awaitRetry(ctx, tries) {
			return id, 0, 0, fmt.Errorf("a transaction of another producer is open on %s partition %d, "+
				"and blocks reading the delivery progress: %w", topic, s.group, ctx.Err())
		}
	}
}

// progressRecords makes one record per shard, in order of shards.
func (s *Sink) progressRecords(through map[uint16]uint64) []*kgo.Record {
	marks := make([]*kgo.Record, 0, len(through))
	for _, shard := range slices.Sorted(maps.Keys(through)) {
		marks = append(marks, s.progressRecord(shard, through[shard]))
	}
	return marks
}
