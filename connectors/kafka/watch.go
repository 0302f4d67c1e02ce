package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"anabranch.dev/connectors"
)

// goneAfter is how long a topic must be missing, or a partition be too short, to be
// believed lost: a broker that has just started may not know better.
const goneAfter = 2 * time.Second

// looks is how many of the last records of progress are looked at for other clusters.
const looks = 500

// Check implements [connectors.ProgressKeeper].
func (s *Sink) Check(ctx context.Context) (beside string, err error) {
	switch {
	case len(s.producers) == 0:
		return "", errNotOpen
	case s.cfg.Delivery == AtLeastOnce:
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.cfg.TransactionTimeout)
	defer cancel()
	if s.look == nil {
		if s.look, err = NewFetcher(s.cfg); err != nil {
			return "", err
		}
	}
	var began time.Time
	for tries := 1; ; tries++ {
		if beside, err = s.check(ctx); tries == 1 {
			began = time.Now() // one slow answer is not enough
		}
		if !errors.Is(err, connectors.ErrProgressLost) || time.Since(began) > s.cfg.goneAfter {
			break
		}
		select {
		case <-ctx.Done():
			return "", fmt.Errorf("group %d: check progress: %w", s.group, ctx.Err())
		case <-time.After(backoff(tries)):
		}
	}
	if err != nil {
		s.Close()
		return "", fmt.Errorf("group %d: check progress: %w", s.group, err)
	}
	return beside, nil
}

// check looks once.
func (s *Sink) check(ctx context.Context) (beside string, err error) {
	topic := s.progressTopic()
	details, err := s.look.adm.ListTopics(ctx, topic)
	detail, ok := details[topic]
	switch {
	case missing(err), err == nil && !ok, missing(detail.Err):
		return "", s.lost("topic %s is gone", topic)
	case err != nil:
		return "", err
	case detail.Err != nil:
		return "", detail.Err
	case topicIDText(detail.ID) != s.topicID:
		return "", s.lost("topic %s was made anew", topic)
	}
	id := connectors.PartitionID{Topic: topic, TopicID: s.topicID, Partition: s.group}
	end, err := offset(ctx, s.look.adm.ListEndOffsets, id)
	switch {
	case missing(err): // since a moment ago
		return "", s.lost("topic %s is gone", topic)
	case err != nil:
		return "", err
	}
	if end < s.next {
		return "", s.lost("%s partition %d ends at %d, but was written up to %d", topic, s.group, end, s.next)
	}
	if s.cfg.Origin == "" || end <= s.seen {
		return "", nil // records of the older form don't say whose they are
	}
	p := &partition{id: id, topicID: detail.ID, position: max(s.seen, end-looks), leader: detail.Partitions[s.group].Leader}
	fetch, err := s.look.fetchOnce(ctx, p)
	if err != nil {
		return "", err
	}
	s.seen = max(s.seen, fetch.Position)
	return s.others(fetch.Records), nil
}

// others names another cluster among those that have written some records.
func (s *Sink) others(records []connectors.RawRecord) string {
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
