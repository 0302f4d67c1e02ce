package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"math/bits"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/topology/retail"
)

// seenDecision is a consumed record of an output topic.
type seenDecision struct {
	key   string
	value []byte
	at    time.Time
}

// startConsumer calls fn, on another goroutine, with the order and arrival time of every
// decision until stop is called or ctx ends.
func (t *topics) startConsumer(ctx context.Context, fn func(order int, at time.Time)) (stop func() error, err error) {
	return t.consumeTopic(ctx, retail.TopicAllocations, func(d *seenDecision) {
		if n, ok := orderNumber(d.key); ok {
			fn(n, d.at)
		}
	})
}

// consumeTopic is startConsumer for the records of any output topic.
// It reads the topic from its start with read_committed isolation.
func (t *topics) consumeTopic(ctx context.Context, alias string, handle func(*seenDecision)) (stop func() error, err error) {
	fetcher, _, err := t.fetchTopic(ctx, alias)
	if err != nil {
		return nil, err
	}
	return startTask(ctx, func(ctx context.Context) error {
		defer fetcher.Close()
		for ctx.Err() == nil {
			fetches, err := fetcher.Poll(ctx)
			now := time.Now()
			if err != nil {
				continue // the broker is briefly unavailable, or ctx has ended
			}
			for i := range fetches {
				if err := eachDecision(&fetches[i], now, handle); err != nil {
					return err
				}
			}
		}
		return nil
	}), nil
}

func eachDecision(f *connectors.Fetch, now time.Time, fn func(d *seenDecision)) error {
	if f.Final() {
		return fmt.Errorf("read %s/%d: %w", f.Partition.Topic, f.Partition.Partition, f.Err)
	}
	for i := range f.Records {
		if r := &f.Records[i]; !r.Control && r.Value != nil {
			fn(&seenDecision{key: string(r.Key), value: r.Value, at: now})
		}
	}
	return nil
}

// fetchTopic returns a fetcher for all partitions of a topic, and their number.
func (t *topics) fetchTopic(ctx context.Context, alias string) (*kafka.Fetcher, int32, error) {
	fetcher, info, err := t.describeTopic(ctx, alias)
	if err != nil {
		return nil, 0, err
	}
	for p, start := range info.Starts {
		fetcher.Assign(connectors.PartitionID{Topic: info.Name, TopicID: info.TopicID, Partition: int32(p)}, start)
	}
	return fetcher, info.Partitions, nil
}

// describeTopic returns a topic's metadata and an open fetcher.
func (t *topics) describeTopic(ctx context.Context, alias string) (fetcher *kafka.Fetcher, info connectors.TopicInfo, err error) {
	if fetcher, err = kafka.NewFetcher(t.clientConfig()); err != nil {
		return nil, info, err
	}
	topic := t.names[alias]
	infos, err := fetcher.Describe(ctx, []string{topic})
	if err == nil && len(infos) == 0 {
		err = connectors.ErrTopicMissing
	}
	if err != nil {
		fetcher.Close()
		return nil, info, fmt.Errorf("read %s: %w", topic, err)
	}
	return fetcher, infos[0], nil
}

// checkDecisions rereads the decision topic. Every order must have at least least(order)
// records, numbered from 1, in order and without gaps.
func (t *topics) checkDecisions(ctx context.Context, orders int, least func(order int) uint64, tamper func(order int) int) (Checks, error) {
	s := newScanner(orders, least, tamper)
	fetcher, partitions, err := t.fetchTopic(ctx, retail.TopicAllocations)
	if err != nil {
		return s.checks, err
	}
	defer fetcher.Close()
	for ended := map[int32]bool{}; len(ended) < int(partitions); {
		fetches, err := fetcher.Poll(ctx)
		if err != nil {
			return s.checks, err
		}
		for i := range fetches {
			f := &fetches[i]
			if err := eachDecision(f, time.Time{}, s.addDecision); err != nil {
				return s.checks, err
			}
			if f.Position >= f.Stable {
				ended[f.Partition.Partition] = true
			}
		}
	}
	return s.finish()
}

// oneRecord is the least for orders that are not cancelled.
func oneRecord(int) uint64 { return 1 }

// scanner finds lost, doubled and misplaced decisions.
type scanner struct {
	seen   []uint64 // by order: bit n-1 is set once record number n was seen
	least  func(order int) uint64
	tamper func(order int) int
	checks Checks
	bad    error
}

func newScanner(orders int, least func(order int) uint64, tamper func(order int) int) *scanner {
	return &scanner{seen: make([]uint64, orders), least: least, tamper: tamper}
}

func (s *scanner) addDecision(d *seenDecision) {
	var body struct {
		Number int `json:"number"`
	}
	n, ok := orderNumber(d.key)
	if err := json.Unmarshal(d.value, &body); err != nil || !ok || n >= len(s.seen) || body.Number < 1 || body.Number > 64 {
		s.bad = fmt.Errorf("decision of %q is not one of ours: %s (%w)", d.key, d.value, err)
		return
	}
	for range s.tamper(n) {
		bit := uint64(1) << (body.Number - 1)
		switch seen := s.seen[n]; {
		case seen&bit != 0:
			s.checks.Doubled++
		case bit < seen:
			s.checks.Misplaced++
		}
		s.seen[n] |= bit
	}
}

// finish counts the numbers missing below each order's highest or required one.
func (s *scanner) finish() (Checks, error) {
	for n, seen := range s.seen {
		s.checks.Lost += int64(max(bits.Len64(seen), int(s.least(n))) - bits.OnesCount64(seen))
	}
	return s.checks, s.bad
}
