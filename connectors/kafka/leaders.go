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

// lookupTimeout bounds a lookup, during which other partitions wait.
const lookupTimeout = 2 * time.Second

// failingAfter is how long a partition may fail before that is handed up. Kafka takes up to
// 9 seconds by default (broker.session.timeout.ms) to see that a broker was killed.
const failingAfter = 15 * time.Second

// failed notes that a partition could not be read. Its leader is looked up before the
// next try, after a while.
func (f *Fetcher) failed(p *partition, err error) {
	now := time.Now()
	if p.failures == 0 {
		p.failing = now
	}
	p.failures++
	p.generation++ // the other link may still wait for the same broker
	p.leader, p.retryAt = noLeader, now.Add(backoff(p.failures))
	if now.Sub(p.failing) >= f.cfg.failingAfter {
		f.ready = append(f.ready, connectors.Fetch{
			Partition: p.id, From: p.position, Position: p.position, Stable: p.stable,
			Err: fmt.Errorf("%s partition %d at %d: %w", p.id.Topic, p.id.Partition, p.position, err),
		})
	}
}

// lookUpLeaders finds the leaders of partitions that have none, and those whose
// topic was re-created, unless it is too early to ask again. It fails if no broker
// can be asked.
func (f *Fetcher) lookUpLeaders(ctx context.Context) error {
	now := time.Now()
	seen := map[string]bool{}
	var topics []string
	for _, p := range f.order {
		if p.due(now) && !seen[p.id.Topic] {
			seen[p.id.Topic] = true
			topics = append(topics, p.id.Topic)
		}
	}
	if len(topics) == 0 || now.Before(f.nextAt) {
		return nil
	}
	lookup, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	details, err := f.adm.ListTopics(lookup, topics...)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		f.lookups++
		f.nextAt = time.Now().Add(backoff(f.lookups))
		return fmt.Errorf("look up topics: %w", err)
	}
	f.lookups = 0
	f.setLeaders(details, now)
	return nil
}

// due reports whether the leader of a partition is to be looked up.
func (p *partition) due(now time.Time) bool {
	return p.leader == noLeader && !now.Before(p.retryAt)
}

func (f *Fetcher) setLeaders(details kadm.TopicDetails, now time.Time) {
	for _, p := range slices.Clone(f.order) {
		if !p.due(now) {
			continue
		}
		d, ok := details[p.id.Topic]
		part, known := d.Partitions[p.id.Partition]
		switch {
		case !ok || errors.Is(d.Err, kerr.UnknownTopicOrPartition):
			f.failed(p, connectors.ErrTopicMissing)
		case d.Err != nil:
			f.failed(p, d.Err)
		case [16]byte(d.ID) != p.topicID:
			f.Remove(p.id)
			f.ready = append(f.ready, connectors.Fetch{
				Partition: p.id, From: p.position, Position: p.position, Stable: p.stable,
				Err: fmt.Errorf("topic %s has id %s now: %w", p.id.Topic, topicIDText(d.ID), connectors.ErrTopicChanged),
			})
		case !known:
			f.failed(p, errors.New("the topic has no such partition"))
		case part.Leader < 0:
			f.failed(p, errors.New("it has no leader"))
		default:
			p.leader = part.Leader
		}
	}
}

// outOfRange asks for the bounds of a partition whose position is outside them,
// and hands it up as a fault: where to go on is not ours to decide.
func (f *Fetcher) outOfRange(ctx context.Context, p *partition) {
	start, end, err := bounds(ctx, f.adm, p.id)
	if err != nil {
		f.failed(p, err)
		return
	}
	f.Remove(p.id)
	f.ready = append(f.ready, connectors.Fetch{
		Partition: p.id, From: p.position, Position: p.position, Start: start, Stable: end,
		Err: fmt.Errorf("%s partition %d at %d, it holds [%d, %d): %w",
			p.id.Topic, p.id.Partition, p.position, start, end, connectors.ErrOutOfRange),
	})
}
