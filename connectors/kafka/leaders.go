package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"anabranch.dev/connectors"
)

// lookUpLeaders finds the brokers that lead partitions without a known leader, and detects
// re-created topics. It respects the backoff, and fails if no broker is reachable.
func (f *Fetcher) lookUpLeaders(ctx context.Context) error {
	now := time.Now()
	var topics []string
	for _, p := range f.order {
		if p.needsLookup(now) && !slices.Contains(topics, p.id.Topic) {
			topics = append(topics, p.id.Topic)
		}
	}
	if len(topics) == 0 || now.Before(f.nextLookup) {
		return nil
	}
	lookup, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	details, err := listTopics(lookup, f.adm, topics)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		f.lookupFailures++
		f.nextLookup = time.Now().Add(retryBackoff(f.lookupFailures))
		return fmt.Errorf("look up topics: %w", err)
	}
	f.lookupFailures = 0
	f.setLeaders(details, now)
	return nil
}

// lookupTimeout bounds a lookup, during which other partitions wait.
const lookupTimeout = 2 * time.Second

// failingAfter is how long a partition may fail before Poll reports it. Kafka takes up to 9
// seconds by default (broker.session.timeout.ms) to notice a killed broker.
const failingAfter = 15 * time.Second

// recordFailure notes that a partition could not be read, and schedules a leader lookup after a backoff.
func (f *Fetcher) recordFailure(p *partition, err error) {
	now := time.Now()
	if p.failures == 0 {
		p.failingSince = now
	}
	p.failures++
	p.generation++ // the other link may still wait for the same broker
	p.leader, p.retryAt = noLeader, now.Add(retryBackoff(p.failures))
	if now.Sub(p.failingSince) >= f.cfg.failingAfter || errors.Is(err, kerr.TopicAuthorizationFailed) {
		err = nameTopicRight(err, "Read", p.id.Topic)
		f.reportError(p, fmt.Errorf("%s partition %d at %d: %w", p.id.Topic, p.id.Partition, p.position, err))
	}
}

// needsLookup reports whether the leader of a partition is to be looked up.
func (p *partition) needsLookup(now time.Time) bool {
	return p.leader == noLeader && !now.Before(p.retryAt)
}

func (f *Fetcher) setLeaders(details kadm.TopicDetails, now time.Time) {
	for _, p := range slices.Clone(f.order) {
		if !p.needsLookup(now) {
			continue
		}
		d, ok := details[p.id.Topic]
		part, known := d.Partitions[p.id.Partition]
		switch {
		case !ok || errors.Is(d.Err, kerr.UnknownTopicOrPartition):
			f.recordFailure(p, connectors.ErrTopicMissing)
		case d.Err != nil:
			f.recordFailure(p, d.Err)
		case [16]byte(d.ID) != p.topicID:
			f.Remove(p.id)
			f.reportError(p, fmt.Errorf("topic %s has id %s now: %w", p.id.Topic, topicIDText(d.ID), connectors.ErrTopicChanged))
		case !known:
			f.recordFailure(p, errors.New("the topic's metadata in Kafka does not list this partition; "+
				"retrying; if this persists, check the brokers"))
		case part.Leader < 0:
			f.recordFailure(p, errors.New("the partition has no leader"))
		default:
			p.leader = part.Leader
		}
	}
}

// reportOutOfRange unassigns a partition whose position is out of range and reports its bounds. The
// caller decides where to continue.
func (f *Fetcher) reportOutOfRange(ctx context.Context, p *partition) {
	start, end, err := listBounds(ctx, f.adm, p.id)
	if err != nil {
		f.recordFailure(p, err)
		return
	}
	f.Remove(p.id)
	f.ready = append(f.ready, connectors.Fetch{
		Partition: p.id, From: p.position, Position: p.position, Start: start, Stable: end,
		Err: fmt.Errorf("%s partition %d at offset %d, available offsets are [%d, %d): %w",
			p.id.Topic, p.id.Partition, p.position, start, end, connectors.ErrOutOfRange),
	})
}

// reportError queues a partition's error for the next Poll.
func (f *Fetcher) reportError(p *partition, err error) {
	f.ready = append(f.ready, connectors.Fetch{Partition: p.id, From: p.position, Position: p.position, Stable: p.stable, Err: err})
}
