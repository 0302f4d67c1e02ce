package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
)

// Check implements [connectors.ProgressKeeper]. It only reads, and reports a loss once that has
// persisted for goneAfter.
func (s *Sink) Check(ctx context.Context) (beside string, err error) {
	switch {
	case len(s.producers) == 0:
		return "", errNotOpen
	case s.cfg.Delivery == AtLeastOnce:
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.TransactionTimeout)
	defer cancel()
	if s.checker == nil {
		if s.checker, err = NewFetcher(s.cfg); err != nil {
			return "", err
		}
	}
	var began time.Time
	for tries := 1; ; tries++ {
		if beside, err = s.checkOnce(ctx); tries == 1 {
			began = time.Now() // one slow answer is not enough
		}
		if !errors.Is(err, connectors.ErrProgressLost) || time.Since(began) > s.cfg.goneAfter {
			break
		}
		if !awaitRetry(ctx, tries) {
			return "", fmt.Errorf("group %d: check progress: %w", s.group, ctx.Err())
		}
	}
	if err != nil {
		s.Close()
		return "", fmt.Errorf("group %d: check progress: %w", s.group, s.cfg.markRefused(nameTopicRight(err, "Read", s.progressTopic())))
	}
	return beside, nil
}

// goneAfter is how long a topic must be missing, or a partition too short, to count as lost: a
// broker that has just started may have stale metadata.
const goneAfter = 2 * time.Second

// checkedRecords is how many of the latest progress records are searched for other clusters.
const checkedRecords = 500

func (s *Sink) checkOnce(ctx context.Context) (beside string, err error) {
	topic := s.progressTopic()
	details, err := s.checker.adm.ListTopics(ctx, topic)
	detail, ok := details[topic]
	switch {
	case isTopicMissing(err), err == nil && !ok, isTopicMissing(detail.Err):
		return "", progressLostf("topic %s no longer exists", topic)
	case err != nil:
		return "", err
	case detail.Err != nil:
		return "", detail.Err
	case topicIDText(detail.ID) != s.topicID:
		return "", progressLostf("topic %s was deleted and re-created", topic)
	}
	id := connectors.PartitionID{Topic: topic, TopicID: s.topicID, Partition: s.group}
	end, err := listOffset(ctx, s.checker.adm.ListEndOffsets, id)
	switch {
	case isTopicMissing(err): // deleted just now
		return "", progressLostf("topic %s no longer exists", topic)
	case err != nil:
		return "", err
	}
	if end < s.next {
		return "", progressLostf("%s partition %d ends at %d, but was written up to %d", topic, s.group, end, s.next)
	}
	if s.cfg.Origin == "" || end <= s.seen {
		return "", nil // keys without an origin do not identify their cluster
	}
	p := &partition{id: id, topicID: detail.ID, position: max(s.seen, end-checkedRecords), leader: detail.Partitions[s.group].Leader}
	fetch, err := s.checker.fetchOnce(ctx, p)
	switch {
	case isTopicMissing(err), errors.Is(err, connectors.ErrTopicChanged): // deleted since it was listed
		return "", progressLostf("topic %s no longer exists", topic)
	case err != nil:
		return "", err
	}
	s.seen = max(s.seen, fetch.Position)
	return s.findForeignOrigin(fetch.Records), nil
}

// findForeignOrigin returns the origin of another cluster that wrote one of the records, or "".
func (s *Sink) findForeignOrigin(records []connectors.RawRecord) string {
	ignored := map[uint16]uint64{}
	for i := range records {
		r := &records[i]
		if r.Control {
			continue
		}
		if foreign, err := s.life().ReadProgress(ignored, r.Key, r.Value); err == nil && foreign {
			return connectors.OriginOf(r.Key)
		}
	}
	return ""
}
