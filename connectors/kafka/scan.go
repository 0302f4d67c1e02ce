package kafka

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// stampSkew is how far the Kafka timestamp of a record may lie before its log time.
const stampSkew = 5 * state.Minute

// stalledTimeouts is for how many transaction timeouts a scan may stand still. A broker ends the
// transaction of a killed leader within two, since it looks for them only now and then.
const stalledTimeouts = 6

// A RecordVisitor takes a record, which is valid only during the call. Its error ends the reading.
type RecordVisitor func(id connectors.PartitionID, r *connectors.RawRecord) error

// ReadSince visits the committed records that were decided from a log time on, and some earlier ones, up to
// the present ends of the topics that exist. It fences nobody, and so waits for open transactions to end.
func ReadSince(ctx context.Context, cfg Config, topics []string, since state.Time, visit RecordVisitor) error {
	f, err := NewFetcher(cfg)
	if err != nil {
		return err
	}
	defer f.Close()
	listSince := func(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
		return f.adm.ListOffsetsAfterMilli(ctx, max(0, int64((since-stampSkew)/state.Millisecond)), topics...)
	}
	spans, err := f.listSpans(ctx, topics, listSince)
	if err != nil {
		return err
	}
	return f.readSpans(ctx, spans, visit)
}

// span is the offsets [next, end) of a partition.
type span struct{ next, end int64 }

// listSpans returns what the partitions hold from some offsets on. It leaves out those with nothing.
func (f *Fetcher) listSpans(ctx context.Context, topics []string, listStarts func(context.Context, ...string) (kadm.ListedOffsets, error)) (map[connectors.PartitionID]span, error) {
	infos, err := f.Describe(ctx, topics)
	if err != nil {
		return nil, err
	}
	spans := map[connectors.PartitionID]span{}
	for _, info := range infos {
		for p := range info.Partitions {
			id := connectors.PartitionID{Topic: info.Name, TopicID: info.TopicID, Partition: p}
			start, err := listOffset(ctx, listStarts, id)
			if err != nil {
				return nil, fmt.Errorf("%s partition %d: %w", id.Topic, p, err)
			}
			end, err := listOffset(ctx, f.adm.ListEndOffsets, id)
			if err != nil {
				return nil, fmt.Errorf("%s partition %d: %w", id.Topic, p, err)
			}
			if start < end {
				spans[id] = span{start, end}
			}
		}
	}
	return spans, nil
}

// readSpans visits the committed records of some spans, and empties the map.
func (f *Fetcher) readSpans(ctx context.Context, unread map[connectors.PartitionID]span, visit RecordVisitor) error {
	for id, s := range unread {
		f.Assign(id, s.next)
	}
	lastMoved := time.Now()
	for len(unread) > 0 {
		fetches, err := f.Poll(ctx)
		if err != nil {
			return err
		}
		for _, fetch := range fetches {
			id, s := fetch.Partition, unread[fetch.Partition]
			if err := visitFetch(&fetch, s.end, visit); err != nil {
				return err
			}
			if fetch.Position > s.next {
				lastMoved = time.Now()
			}
			switch {
			case fetch.Position >= s.end:
				delete(unread, id)
				f.Remove(id)
			case time.Since(lastMoved) > stalledTimeouts*f.cfg.TransactionTimeout:
				return fmt.Errorf("%s partition %d: the transaction at offset %d is still open and blocks reading of "+
					"later records; kafka-transactions.sh can find and abort it", id.Topic, id.Partition, fetch.Position)
			default:
				unread[id] = span{fetch.Position, s.end}
			}
		}
	}
	return nil
}

func visitFetch(fetch *connectors.Fetch, end int64, visit RecordVisitor) error {
	if fetch.Err != nil {
		return fetch.Err
	}
	for i := range fetch.Records {
		r := &fetch.Records[i]
		if r.Control || r.Offset >= end {
			continue
		}
		if err := visit(fetch.Partition, r); err != nil {
			return err
		}
	}
	return nil
}
