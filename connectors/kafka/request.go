package kafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// A fetchResult is the response to one fetch request, or its error. The request's goroutine
// sends it to [Fetcher.Poll], which decodes it.
type fetchResult struct {
	link      link
	requested []requestedPartition
	resp      *kmsg.FetchResponse
	err       error
	asOf      time.Time // when the broker made the response, at the latest
}

// requestedPartition is one partition of a request, with its generation at the time.
type requestedPartition struct {
	p          *partition
	generation uint64
}

func (f *Fetcher) roundTrip(ctx context.Context, l link, req *kmsg.FetchRequest) (*kmsg.FetchResponse, error) {
	kresp, err := f.clients[l.class].Broker(int(l.broker)).Request(ctx, req)
	if err != nil {
		return nil, fmt.Errorf("fetch from broker %d: %w", l.broker, err)
	}
	resp := kresp.(*kmsg.FetchResponse)
	if resp.Version < fetchWithIDs {
		return nil, fmt.Errorf("fetch from broker %d: the broker does not support topic ids; Kafka 3.1 or newer is needed",
			l.broker)
	}
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("fetch from broker %d: %w", l.broker, err)
	}
	return resp, nil
}

// partitionBytes bounds one partition's share of a response, as in Kafka's own consumers, so
// that a lagging partition does not starve the others.
const partitionBytes = 1 << 20

// buildRequest builds one request for all of ps, by topic id, without a fetch session.
func (f *Fetcher) buildRequest(ps []*partition, wait time.Duration) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.MaxWaitMillis = int32(wait.Milliseconds())
	req.MinBytes = 1
	req.MaxBytes = f.cfg.FetchBytes
	req.IsolationLevel = 1
	at := map[[16]byte]int{}
	for _, p := range ps {
		i, ok := at[p.topicID]
		if !ok {
			i = len(req.Topics)
			at[p.topicID] = i
			t := kmsg.NewFetchRequestTopic()
			t.Topic, t.TopicID = p.id.Topic, p.topicID
			req.Topics = append(req.Topics, t)
		}
		rp := kmsg.NewFetchRequestTopicPartition()
		rp.Partition = p.id.Partition
		rp.FetchOffset = p.position
		rp.PartitionMaxBytes = min(partitionBytes, f.cfg.FetchBytes)
		req.Topics[i].Partitions = append(req.Topics[i].Partitions, rp)
	}
	return req
}

// isCurrent reports whether a partition is unchanged since it was requested.
func (f *Fetcher) isCurrent(q *requestedPartition) bool {
	return f.partitions[q.p.id] == q.p && q.p.generation == q.generation
}

// handleResult turns a result into the fetches that Poll returns.
func (f *Fetcher) handleResult(ctx context.Context, a *fetchResult) (out []connectors.Fetch) {
	if a.err != nil {
		// The broker is down or was replaced: look the leaders up again.
		for _, q := range a.requested {
			if f.isCurrent(&q) && !q.p.paused {
				f.recordFailure(q.p, a.err)
			}
		}
		return nil
	}
	type key struct {
		topic     [16]byte
		partition int32
	}
	parts := map[key]*kmsg.FetchResponseTopicPartition{}
	for i := range a.resp.Topics {
		t := &a.resp.Topics[i]
		for j := range t.Partitions {
			parts[key{t.TopicID, t.Partitions[j].Partition}] = &t.Partitions[j]
		}
	}
	var paused []requestedPartition
	for _, q := range a.requested {
		rp := parts[key{q.p.topicID, q.p.id.Partition}]
		if rp == nil || !f.isCurrent(&q) {
			continue // the response was full, or is stale for this partition
		}
		if q.p.paused {
			if len(rp.RecordBatches) > 0 {
				paused = append(paused, q)
			}
		} else if fetch, ok := f.advancePartition(ctx, q.p, rp); ok {
			fetch.AsOf, fetch.Wait = a.asOf, f.cfg.FetchWait
			out = append(out, fetch)
		}
	}
	f.holdResult(a, paused)
	return out
}

// advancePartition applies a response to a partition. It returns false if there is nothing to report.
func (f *Fetcher) advancePartition(ctx context.Context, p *partition, rp *kmsg.FetchResponseTopicPartition) (connectors.Fetch, bool) {
	before, wasStable := p.position, p.stable
	fetch, err := f.decodePartition(p, rp)
	if errors.Is(err, kerr.OffsetOutOfRange) {
		f.reportOutOfRange(ctx, p)
		return fetch, false
	}
	if err != nil {
		f.recordFailure(p, err) // the lookup detects a re-created topic
		return fetch, false
	}
	p.failures = 0
	p.position, p.stable = fetch.Position, fetch.Stable
	if p.position != before {
		p.generation++
		p.moved = time.Now()
	}
	atEnd := p.position >= p.stable
	news := len(fetch.Records) > 0 || p.position != before || atEnd && wasStable != p.stable
	if !news && (!atEnd || time.Since(p.reported) < reportEvery) {
		return fetch, false
	}
	p.reported = time.Now()
	return fetch, true
}

// decodePartition decodes a partition's share of a response. The position also advances over aborted
// records and compaction holes.
func (f *Fetcher) decodePartition(p *partition, rp *kmsg.FetchResponseTopicPartition) (connectors.Fetch, error) {
	unpack := &budgetDecompressor{decompressor: f.decompressor, left: f.cfg.maxDecompressedBytes}
	got, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		KeepControlRecords: true,
		Offset:             p.position,
		IsolationLevel:     kgo.ReadCommitted(),
		Topic:              p.id.Topic,
		Partition:          p.id.Partition,
		Pools:              []kgo.Pool{&f.records},
	}, rp, unpack, nil)
	defer f.records.reset()
	fetch := connectors.Fetch{Partition: p.id, From: p.position, Position: next, Stable: rp.LastStableOffset}
	n := len(got.Records)
	if large, ok := errors.AsType[*kgo.ErrDecompressTooLarge](got.Err); ok && n == 0 {
		if unpack.left > 0 { // otherwise the next response begins with this batch
			fetch.Records = []connectors.RawRecord{{Offset: max(large.Offset, next), TooLarge: true}}
			fetch.Position = large.NextOffset
		}
		return fetch, nil
	}
	switch {
	case got.Err != nil && n == 0:
		return fetch, got.Err
	case got.Err != nil: // the next response begins with the damaged or oversized batch
		fetch.Position = got.Records[n-1].Offset + 1
	}
	if n > 0 {
		fetch.Records = f.spare.take(n)
		for i, r := range got.Records {
			fetch.Records[i] = rawRecord(r)
		}
	}
	return fetch, nil
}

func rawRecord(r *kgo.Record) connectors.RawRecord {
	raw := connectors.RawRecord{Offset: r.Offset, Control: r.Attrs.IsControl()}
	if raw.Control {
		return raw
	}
	raw.Key, raw.Value, raw.Time = r.Key, r.Value, state.TimeOf(r.Timestamp)
	raw.IsAppendTime = r.Attrs.TimestampType() == 1
	if len(r.Headers) > 0 {
		raw.Headers = make([]connectors.Header, len(r.Headers))
		for i, h := range r.Headers {
			raw.Headers[i] = connectors.Header{Key: h.Key, Value: h.Value}
		}
	}
	return raw
}

// fetchOnce reads what is at a partition's position, without waiting.
func (f *Fetcher) fetchOnce(ctx context.Context, p *partition) (connectors.Fetch, error) {
	if p.leader == noLeader {
		return connectors.Fetch{}, kerr.LeaderNotAvailable
	}
	resp, err := f.roundTrip(ctx, link{broker: p.leader}, f.buildRequest([]*partition{p}, 0))
	if err != nil {
		return connectors.Fetch{}, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return connectors.Fetch{}, errors.New("the partition is missing from the broker's response")
	}
	fetch, err := f.decodePartition(p, &resp.Topics[0].Partitions[0])
	switch {
	case errors.Is(err, kerr.OffsetOutOfRange):
		err = connectors.ErrOutOfRange
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.InconsistentTopicID):
		err = connectors.ErrTopicChanged
	}
	return fetch, err
}
