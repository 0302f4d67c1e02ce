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

// An answer is what came back for one fetch request, or why nothing did.
type answer struct {
	link  link
	asked []asked
	resp  *kmsg.FetchResponse
	err   error
}

// asked is one partition of a request as it was when the request was built.
type asked struct {
	p          *partition
	generation uint64
}

func (f *Fetcher) do(ctx context.Context, l link, req *kmsg.FetchRequest) (*kmsg.FetchResponse, error) {
	kresp, err := f.clients[l.class].Broker(int(l.broker)).Request(ctx, req)
	if err != nil {
		return nil, fmt.Errorf("fetch from broker %d: %w", l.broker, err)
	}
	resp := kresp.(*kmsg.FetchResponse)
	if resp.Version < 13 {
		return nil, fmt.Errorf("fetch from broker %d: it doesn't know topic ids; Kafka 3.1 or newer is needed", l.broker)
	}
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("fetch from broker %d: %w", l.broker, err)
	}
	return resp, nil
}

// partitionBytes bounds what one partition has of an answer, as Kafka's own consumers
// do by default, so that one that lags far behind does not hold the others up.
const partitionBytes = 1 << 20

// request asks for all of ps in one go, by topic id, without a fetch session.
func (f *Fetcher) request(ps []*partition, wait time.Duration) *kmsg.FetchRequest {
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

// current reports whether a partition is still assigned as it was when it was asked for.
func (f *Fetcher) current(q *asked) bool {
	return f.partitions[q.p.id] == q.p && q.p.generation == q.generation
}

// take turns an answer into what is handed up.
func (f *Fetcher) take(ctx context.Context, a *answer) (out []connectors.Fetch) {
	if a.err != nil {
		// The broker is away or was replaced: look its partitions up again.
		for _, q := range a.asked {
			if f.current(&q) {
				f.failed(q.p, a.err)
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
	for _, q := range a.asked {
		rp := parts[key{q.p.topicID, q.p.id.Partition}]
		if rp == nil || !f.current(&q) {
			continue // the broker's answer was full; or paused, removed, assigned anew, moved on by the other link
		}
		if fetch, ok := f.takePartition(ctx, q.p, rp); ok {
			out = append(out, fetch)
		}
	}
	return out
}

// takePartition moves a partition on. It reports false if there is nothing to
// hand up.
func (f *Fetcher) takePartition(ctx context.Context, p *partition, rp *kmsg.FetchResponseTopicPartition) (connectors.Fetch, bool) {
	before, wasStable := p.position, p.stable
	fetch, err := f.process(p, rp)
	if errors.Is(err, kerr.OffsetOutOfRange) {
		f.outOfRange(ctx, p)
		return fetch, false
	}
	if err != nil {
		f.failed(p, err) // the lookup finds out whether the topic is another one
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

// process decodes what a broker sent for a partition. The position moves over
// everything that was in it, also over what is not handed up: aborted records
// and compaction holes.
func (f *Fetcher) process(p *partition, rp *kmsg.FetchResponseTopicPartition) (connectors.Fetch, error) {
	unpack := &ration{decompressor: f.decompressor, left: f.cfg.unpackedBytes}
	got, next := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{
		KeepControlRecords: true,
		Offset:             p.position,
		IsolationLevel:     kgo.ReadCommitted(),
		Topic:              p.id.Topic,
		Partition:          p.id.Partition,
	}, rp, unpack, nil)
	fetch := connectors.Fetch{Partition: p.id, From: p.position, Position: next, Stable: rp.LastStableOffset}
	if large, ok := errors.AsType[*kgo.ErrDecompressTooLarge](got.Err); ok {
		if unpack.left > 0 { // else it comes again, first
			fetch.Records = []connectors.RawRecord{{Offset: max(large.Offset, next), TooLarge: true}}
			fetch.Position = large.NextOffset
		}
		return fetch, nil
	}
	n := len(got.Records)
	switch {
	case got.Err != nil && n == 0:
		return fetch, got.Err
	case got.Err != nil: // a damaged batch comes again, first
		fetch.Position = got.Records[n-1].Offset + 1
	}
	if n > 0 {
		fetch.Records = make([]connectors.RawRecord, n)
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
	resp, err := f.do(ctx, link{broker: p.leader}, f.request([]*partition{p}, 0))
	if err != nil {
		return connectors.Fetch{}, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return connectors.Fetch{}, errors.New("the broker's answer lacks the partition")
	}
	fetch, err := f.process(p, &resp.Topics[0].Partitions[0])
	switch {
	case errors.Is(err, kerr.OffsetOutOfRange):
		err = connectors.ErrOutOfRange
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.InconsistentTopicID):
		err = connectors.ErrTopicChanged
	}
	return fetch, err
}
