package kafka

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// FindEnds implements [connectors.EndFinder]. The last stable offsets would not do: one hanging transaction would make
// all records behind it new.
func (f *Fetcher) FindEnds(ctx context.Context, topic string) (map[int32]int64, error) {
	listed, err := f.adm.ListEndOffsets(ctx, topic)
	if !isAnswered(err) {
		return nil, fmt.Errorf("list end offsets of %s: %w", topic, err)
	}
	ends := map[int32]int64{}
	for partition, o := range listed[topic] {
		if o.Err == nil {
			ends[partition] = o.Offset
		}
	}
	return ends, nil
}

// maxStampAhead is how far ahead a record's timestamp may be and still say when it was written.
const maxStampAhead = state.Hour

// FindOffsets implements [connectors.OffsetFinder]. It passes over an old record whose timestamp is far ahead.
func (f *Fetcher) FindOffsets(ctx context.Context, topic string, from state.Time) (map[int32]int64, error) {
	// The ends come first, so that no record slips between the two answers.
	ends, err := f.FindEnds(ctx, topic)
	if err != nil {
		return nil, err
	}
	found, err := f.adm.ListOffsetsAfterMilli(ctx, int64(from/state.Millisecond), topic)
	if !isAnswered(err) {
		return nil, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	offsets, credible := map[int32]int64{}, state.TimeOf(time.Now())+maxStampAhead
	for partition, o := range found[topic] {
		end, known := ends[partition]
		if !known || o.Err != nil {
			continue
		}
		offsets[partition] = min(o.Offset, end)
		if o.Offset < end && o.Timestamp > int64(credible/state.Millisecond) {
			search := timeSearch{from: from - from%state.Millisecond, credible: credible, first: o.Offset, end: end}
			offsets[partition], err = search.readToStart(ctx, f.cfg, topic, partition)
			if err != nil {
				return nil, fmt.Errorf("can't find the offset for the start time in %s partition %d: the record at "+
					"offset %d has a timestamp far in the future, and scanning the later records failed "+
					"(specify start offsets instead of a time): %w",
					topic, partition, o.Offset, err)
			}
		}
	}
	return offsets, nil
}

// timeSearch looks for a time by reading. Kafka's own search ends at the first record that is stamped later, so it
// can't see past one whose producer took microseconds for milliseconds.
type timeSearch struct {
	from, credible state.Time
	first, end     int64
}

// readToStart returns the offset after the last old record before the first new one. So a record whose timestamp is not
// credible is skipped only if an old one follows it.
func (s timeSearch) readToStart(ctx context.Context, cfg Config, topic string, partition int32) (int64, error) {
	f, err := NewFetcher(cfg) // the caller's partitions belong to another goroutine
	if err != nil {
		return 0, err
	}
	defer f.Close()
	infos, err := f.Describe(ctx, []string{topic})
	if err != nil {
		return 0, err
	} else if len(infos) == 0 {
		return 0, connectors.ErrTopicMissing
	}
	f.Assign(connectors.PartitionID{Topic: topic, TopicID: infos[0].TopicID, Partition: partition}, s.first)
	for start := s.first; ; {
		fetches, err := f.Poll(ctx)
		if err != nil {
			return 0, err
		}
		for _, fetch := range fetches {
			if fetch.Err != nil {
				return 0, fetch.Err
			}
			for _, r := range fetch.Records {
				switch {
				case r.Control, r.Time > s.credible, r.Time <= 0:
				case r.Time >= s.from:
					return start, nil
				default:
					start = r.Offset + 1
				}
			}
			if fetch.Position >= s.end {
				return start, nil
			}
		}
	}
}
