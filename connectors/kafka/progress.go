package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// ProgressTopic is the name of the compacted topic that says how far each
// shard's outbox has been written, one partition per group. Each transaction
// writes it together with the records it counts. It is that of a cluster that was formed
// before feature level 2; see [SharedProgressTopic].
func ProgressTopic(cluster string) string { return "anabranch." + cluster + ".progress" }

// SharedProgressTopic is the same for all later clusters of a name. Each finds its own
// by its origin there, which an older program would not understand in the topic that it reads.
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

// A mark is an offset in our partition of the progress topic, behind the number of times
// that progress was begun anew: offsets begin at 0 again then, and whoever keeps the
// highest mark must keep the latest.
type mark struct{ round, offset int64 }

// roundBits leave an offset 140 trillion records.
const roundBits = 47

func markOf(n int64) mark    { return mark{n >> roundBits, n & (1<<roundBits - 1)} }
func (m mark) number() int64 { return m.round<<roundBits | m.offset }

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
	if err := s.findProgress(ctx, fetcher, create); err != nil {
		return progress, err
	}
	if repair {
		if err := s.abortHanging(ctx); err != nil {
			return progress, err
		}
	}
	id, start, end, err := s.progressBounds(ctx, fetcher, max(from, s.next))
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
			if err := s.gather(&progress, f.Records); err != nil {
				return progress, fmt.Errorf("%s partition %d: %w: %w", id.Topic, id.Partition, err, connectors.ErrPermanent)
			}
			progress.Offset = f.Position
		}
	}
	s.topicID, s.seen = id.TopicID, progress.Offset
	return progress, nil
}

// skipProgress is behind all progress that there is. What is delivered without telling any
// is newer, and must not be held against it when some is told again.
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
	_, last, err := ends(ctx, fetcher.adm, connectors.PartitionID{Topic: infos[0].Name, TopicID: infos[0].TopicID, Partition: s.group})
	return max(from, last), err
}

func (s *Sink) gather(progress *connectors.Progress, records []connectors.RawRecord) error {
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

// lost says in which way the progress is not what it was.
func (s *Sink) lost(format string, args ...any) error {
	return fmt.Errorf("%w: %w: "+format, append([]any{connectors.ErrProgressLost, connectors.ErrPermanent}, args...)...)
}

// findProgress checks the progress topic. With create it makes one that is missing: for a
// cluster that has written something it is lost.
func (s *Sink) findProgress(ctx context.Context, f *Fetcher, create bool) error {
	topic := s.progressTopic()
	wanted := &Topic{Name: topic, Partitions: s.groups, Compacted: true}
	err := check(ctx, f.adm, wanted)
	for began, tries := time.Now(), 1; missing(err) && !create; tries++ { // a broker that has just started may not know of it yet
		if time.Since(began) > s.cfg.goneAfter {
			return s.lost("topic %s is gone", topic)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(backoff(tries)):
		}
		err = check(ctx, f.adm, wanted)
	}
	switch {
	case missing(err): // else no right to make topics is needed
		err = ensure(ctx, f.adm, wanted)
	case errors.As(err, new(*fewPartitions)): // another cluster of the name has fewer groups
		if err = grow(ctx, f.adm, topic, int(s.groups)); err == nil {
			err = ensure(ctx, f.adm, wanted)
		}
	}
	if err != nil && !errors.Is(err, kerr.LeaderNotAvailable) { // our own partition is asked below
		return fmt.Errorf("topic %s: %w", topic, mapRefusal(err))
	}
	return nil
}

func missing(err error) bool {
	return errors.Is(err, connectors.ErrTopicMissing) || errors.Is(err, kerr.UnknownTopicOrPartition)
}

// progressBounds waits until nothing in our partition of the progress topic is undecided:
// behind an open transaction, committed progress would be invisible.
func (s *Sink) progressBounds(ctx context.Context, f *Fetcher, written int64) (id connectors.PartitionID, start, end int64, err error) {
	topic := s.progressTopic()
	infos, err := f.Describe(ctx, []string{topic})
	if err != nil {
		return id, 0, 0, err
	}
	if len(infos) == 0 {
		return id, 0, 0, fmt.Errorf("topic %s: %w", topic, connectors.ErrTopicMissing)
	}
	id = connectors.PartitionID{Topic: topic, TopicID: infos[0].TopicID, Partition: s.group}
	start = infos[0].Starts[s.group]
	if s.topicID != "" && s.topicID != id.TopicID {
		return id, 0, 0, s.lost("topic %s was made anew", topic)
	}
	// Whoever has it open, the broker ends it: ours soon, another's after 15 minutes
	// at most by default. Meanwhile an error says what is waited for.
	ctx, cancel := context.WithTimeout(ctx, 2*s.cfg.TransactionTimeout+settleTimeout)
	defer cancel()
	for began, tries := time.Now(), 1; ; tries++ {
		stable, last, err := ends(ctx, f.adm, id)
		if err != nil {
			return id, 0, 0, err
		}
		if tries == 1 {
			end = last // what another cluster begins later hides nothing of ours
		}
		switch overdue := time.Since(began) > s.cfg.goneAfter; {
		case last < written && overdue:
			return id, 0, 0, s.lost("%s partition %d ends at %d, but progress was acknowledged up to %d", topic, s.group, last, written)
		case stable >= max(end, written):
			return id, start, stable, nil
		case overdue:
			if err := s.checkHanging(ctx, f.adm, id); err != nil {
				return id, 0, 0, err
			}
		}
		select {
		case <-ctx.Done():
			return id, 0, 0, fmt.Errorf("a transaction of another producer is open on %s partition %d: %w", topic, s.group, ctx.Err())
		case <-time.After(backoff(tries)):
		}
	}
}

// ends returns the last stable offset of a partition and its end.
func ends(ctx context.Context, adm *kadm.Client, id connectors.PartitionID) (stable, last int64, err error) {
	if stable, err = offset(ctx, adm.ListCommittedOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("stable offset of %s partition %d: %w", id.Topic, id.Partition, err)
	}
	if last, err = offset(ctx, adm.ListEndOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("end offset of %s partition %d: %w", id.Topic, id.Partition, err)
	}
	return stable, last, nil
}

// bounds returns the first offset of a partition and its last stable one.
func bounds(ctx context.Context, adm *kadm.Client, id connectors.PartitionID) (start, stable int64, err error) {
	if start, err = offset(ctx, adm.ListStartOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("start offset: %w", err)
	}
	if stable, err = offset(ctx, adm.ListCommittedOffsets, id); err != nil {
		return 0, 0, fmt.Errorf("stable offset: %w", err)
	}
	return start, stable, nil
}

// offset asks a list of offsets for one partition. What is wrong with others does not
// matter.
func offset(ctx context.Context, list func(context.Context, ...string) (kadm.ListedOffsets, error), id connectors.PartitionID) (int64, error) {
	listed, err := list(ctx, id.Topic)
	o, ok := listed.Lookup(id.Topic, id.Partition)
	switch {
	case ok:
		return o.Offset, o.Err
	case err != nil:
		return 0, err
	}
	return 0, errors.New("the topic has no such partition")
}
