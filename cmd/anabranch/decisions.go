package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/operators/event"
)

// Types of the records that are shown.
const (
	typeDecided  = "allocation.decided"
	typeFailed   = "allocation.failed"
	typeReleased = "allocation.released" // takes an allocation back
	typeOffered  = "action.offered"
	typeMerged   = "customer.merged"
	typeValue    = "customer.value"
	typeLetter   = "message.dead_lettered"
)

// decision is a record as it comes from a topic of decisions, of what is found out
// about customers, or of dead letters.
type decision struct {
	Type, ID, Order, Because, Reason string
	Time                             time.Time
	Attempt                          int64
	Lines                            []event.DecidedLine

	Customer, Action, Message string
	To                        addressee
	Causes                    []string

	Loser string
	Link  struct{ Rule string }

	Index, Tier, Stage, Strategy string

	Failed string // type of a dead letter's message
	Origin origin
	Fields struct{ Field string }
}

// origin is where a dead letter's event came from.
type origin struct {
	ID, Topic         string
	Partition, Offset int64
}

// decisionReader reads decisions from their topics, read committed, as any
// consumer would.
type decisionReader struct {
	fetcher *kafka.Fetcher
	topics  []string
}

func newDecisionReader(brokers []string, topics ...string) (*decisionReader, error) {
	f, err := kafka.NewFetcher(kafka.Config{Brokers: brokers})
	if err != nil {
		return nil, err
	}
	return &decisionReader{fetcher: f, topics: topics}, nil
}

func (r *decisionReader) close() error {
	r.fetcher.Close()
	return nil
}

// seekEnd goes behind what is in the topics now.
func (r *decisionReader) seekEnd(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	infos, err := r.fetcher.Describe(ctx, r.topics)
	if err == nil && len(infos) < len(r.topics) {
		err = connectors.ErrTopicMissing
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", strings.Join(r.topics, ", "), err)
	}
	waiting := map[connectors.PartitionID]bool{}
	for i := range infos {
		for p, start := range infos[i].Starts {
			id := connectors.PartitionID{Topic: infos[i].Name, TopicID: infos[i].TopicID, Partition: int32(p)}
			r.fetcher.Assign(id, start)
			waiting[id] = true
		}
	}
	for len(waiting) > 0 {
		fetches, err := r.fetcher.Poll(ctx)
		if err != nil {
			return fmt.Errorf("read decisions: %w", err)
		}
		for _, f := range fetches {
			if f.Err != nil {
				return fmt.Errorf("read %s/%d: %w", f.Partition.Topic, f.Partition.Partition, f.Err)
			}
			if waiting[f.Partition] {
				delete(waiting, f.Partition)
				r.fetcher.Assign(f.Partition, f.Stable)
			}
		}
	}
	return nil
}

// readAgain is how long the reader waits when Kafka is away.
const readAgain = 500 * time.Millisecond

// run hands out decisions until ctx ends. While Kafka is away it waits.
func (r *decisionReader) run(ctx context.Context, fn func(d *decision)) error {
	var gone []connectors.PartitionID
	for ctx.Err() == nil {
		gone = slices.DeleteFunc(gone, func(p connectors.PartitionID) bool { return r.reassign(ctx, p) })
		fetches, err := r.fetcher.Poll(ctx)
		if err != nil {
			// The node says once that Kafka is away, and reads again as well.
			select {
			case <-ctx.Done():
			case <-time.After(readAgain):
			}
			continue
		}
		for _, f := range fetches {
			if f.Final() {
				gone = append(gone, f.Partition)
			}
			if err := r.decode(f.Records, fn); err != nil {
				return fmt.Errorf("read %s/%d: %w", f.Partition.Topic, f.Partition.Partition, err)
			}
		}
	}
	return nil
}

// reassign reads a partition from its start again, after its topic was deleted. It
// reports whether the partition is back.
func (r *decisionReader) reassign(ctx context.Context, p connectors.PartitionID) bool {
	infos, err := r.fetcher.Describe(ctx, []string{p.Topic})
	if err != nil || len(infos) == 0 {
		return false
	}
	if p.TopicID = infos[0].TopicID; p.Partition < infos[0].Partitions {
		r.fetcher.Assign(p, max(0, infos[0].Starts[p.Partition]))
	}
	return true
}

func (r *decisionReader) decode(records []connectors.RawRecord, fn func(d *decision)) error {
	var faults []error
	for i := range records {
		if records[i].Control || records[i].Value == nil {
			continue
		}
		var d decision
		if err := json.Unmarshal(records[i].Value, &d); err != nil {
			faults = append(faults, fmt.Errorf("offset %d: %w", records[i].Offset, err))
			continue
		}
		fn(&d)
	}
	return errors.Join(faults...)
}
