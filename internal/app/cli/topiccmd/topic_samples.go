package topiccmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/state"
)

// sampleRecord is a record on which a mapping is tried.
type sampleRecord struct {
	connectors.RawRecord
	place string // in words
}

// readSampleFile reads one record from each JSON value, and from each line that begins none.
func readSampleFile(stdin io.Reader, file string) (samples []sampleRecord, err error) {
	text, err := ui.ReadFile(stdin, file)
	if err != nil {
		return nil, err
	}
	for line := 1; len(text) > 0; {
		size := len(text) - len(bytes.TrimLeft(text, " \t\r\n"))
		if size == 0 {
			var value json.RawMessage
			if json.NewDecoder(bytes.NewReader(text)).Decode(&value) != nil { // the mapping says what is wrong with it
				value, _, _ = bytes.Cut(text, []byte("\n"))
			}
			r, ok := parseKcatRecord(value)
			if !ok {
				r = connectors.RawRecord{Offset: int64(len(samples)), Value: value, Time: state.TimeOf(time.Now())}
			}
			samples, size = append(samples, sampleRecord{r, fmt.Sprint("line ", line)}), len(value)
		}
		line, text = line+bytes.Count(text[:size], []byte("\n")), text[size:]
	}
	return samples, nil
}

// parseKcatRecord reads a line of kcat -J. Its key and payload are strings, or JSON if kcat has decoded them.
func parseKcatRecord(text []byte) (r connectors.RawRecord, ok bool) {
	var line struct {
		Partition    *int32
		Offset       *int64
		TS           state.Time
		Headers      []string // names and values in turn
		Key, Payload json.RawMessage
	}
	if json.Unmarshal(text, &line) != nil || line.Partition == nil || line.Offset == nil || line.Payload == nil {
		return r, false
	}
	unquote := func(value []byte) []byte {
		var s *string
		if json.Unmarshal(value, &s) != nil {
			return value
		} else if s == nil {
			return nil
		}
		return []byte(*s)
	}
	r = connectors.RawRecord{Partition: *line.Partition, Offset: *line.Offset, Key: unquote(line.Key), Value: unquote(line.Payload),
		Time: cmp.Or(line.TS*state.Millisecond, state.TimeOf(time.Now()))}
	for i := 1; i < len(line.Headers); i += 2 {
		r.Headers = append(r.Headers, connectors.Header{Key: line.Headers[i-1], Value: []byte(line.Headers[i])})
	}
	return r, true
}

// fetchSamples reads the oldest records from a start on, or the newest if the start is latest. It waits for no new ones.
func fetchSamples(ctx context.Context, cfg kafka.Config, topic string, start connectors.Start, limit int) (samples []sampleRecord, err error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	fetcher, err := kafka.NewFetcher(cfg)
	if err != nil {
		return nil, err
	}
	defer fetcher.Close()
	wanted, err := assignSamples(ctx, fetcher, topic, start, limit)
	if err != nil {
		return nil, err
	}
	for len(wanted) > 0 {
		fetches, err := fetcher.Poll(ctx)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, fmt.Errorf("read partitions %v: %w", slices.Sorted(maps.Keys(wanted)), err)
		}
		for _, f := range fetches {
			p := f.Partition.Partition
			if f.Err != nil {
				return nil, fmt.Errorf("read partition %d: %w", p, f.Err)
			}
			for _, r := range f.Records {
				if r.Partition = p; !r.Control && wanted[p] > 0 {
					samples = append(samples, sampleRecord{r, fmt.Sprintf("partition %d offset %d", p, r.Offset)})
					wanted[p]--
				}
			}
			if wanted[p] == 0 || f.Position >= f.Stable {
				delete(wanted, p)
				fetcher.Remove(f.Partition)
			}
		}
	}
	slices.SortStableFunc(samples, func(a, b sampleRecord) int {
		return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Partition, b.Partition))
	})
	if start.Latest {
		return samples[max(0, len(samples)-limit):], nil
	}
	return samples[:min(len(samples), limit)], nil
}

// assignSamples starts the partitions that have records, and returns how many to read from each.
func assignSamples(ctx context.Context, fetcher *kafka.Fetcher, topic string, start connectors.Start, limit int) (map[int32]int, error) {
	infos, err := fetcher.Describe(ctx, []string{topic})
	if err != nil || len(infos) == 0 {
		return nil, cmp.Or(err, connectors.ErrTopicMissing)
	}
	ends, err := fetcher.FindEnds(ctx, topic)
	if err == nil && start.Time > 0 {
		start.Offsets, err = fetcher.FindOffsets(ctx, topic, start.Time)
	}
	if err != nil {
		return nil, err
	}
	if start.Latest {
		limit *= 2 // each record may be followed by the marker of its transaction
	}
	wanted := map[int32]int{}
	for p := range infos[0].Partitions {
		end, known := ends[p]
		if !known {
			return nil, fmt.Errorf("partition %d has no leader", p)
		}
		from := max(infos[0].Starts[p], start.Offset, start.Offsets[p])
		if start.Latest {
			from = max(from, end-int64(limit))
		}
		if from < end {
			fetcher.Assign(connectors.PartitionID{Topic: topic, TopicID: infos[0].TopicID, Partition: p}, from)
			wanted[p] = limit
		}
	}
	return wanted, nil
}
