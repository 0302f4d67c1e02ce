package kafka

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// produceRecords sends records, in order within each topic, and waits for all of them.
func produceRecords(ctx context.Context, producer *kgo.Client, records []*kgo.Record) error {
	for _, part := range splitRecords(records, gzipAboveBytes) {
		if err := flushRecords(ctx, producer, part); err != nil {
			return err
		}
	}
	return nil
}

// recordFraming is more than Kafka's format adds to a record of ours within a batch.
const recordFraming = 48

// splitRecords cuts records into parts that have at most limit bytes of each topic, or one record
// of it. So a batch fits the broker whatever the keys are. Part n has the nth piece of each topic.
func splitRecords(records []*kgo.Record, limit int) [][]*kgo.Record {
	total := 0
	for _, r := range records {
		total += recordFraming + measureRecord(r)
	}
	if total <= limit {
		return [][]*kgo.Record{records}
	}
	type piece struct{ part, bytes int }
	var parts [][]*kgo.Record
	last := map[string]piece{}
	for _, r := range records {
		p, bytes := last[r.Topic], recordFraming+measureRecord(r)
		if p.bytes > 0 && p.bytes+bytes > limit {
			p = piece{part: p.part + 1}
		}
		if p.part == len(parts) {
			parts = append(parts, nil)
		}
		parts[p.part] = append(parts[p.part], r)
		last[r.Topic] = piece{p.part, p.bytes + bytes}
	}
	return parts
}

// measureRecord returns the bytes of a record's key, value and headers.
func measureRecord(r *kgo.Record) int {
	bytes := len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		bytes += len(h.Key) + len(h.Value)
	}
	return bytes
}

// flushRecords sends one batch per partition and waits for all of them. It returns the worst
// error: an EndTransaction would commit whatever succeeded.
func flushRecords(ctx context.Context, producer *kgo.Client, records []*kgo.Record) error {
	if len(records) == 0 {
		return nil
	}
	var mu sync.Mutex           // guards failed
	var failed map[string]error // the worst error of each topic
	note := func(r *kgo.Record, err error) {
		if err == nil {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if failed == nil {
			failed = map[string]error{}
		}
		if errorSeverity(err) > errorSeverity(failed[r.Topic]) {
			failed[r.Topic] = err
		}
	}
	now := time.Now()
	for _, r := range records {
		r.Timestamp = now // else the client reads the clock for each
		producer.Produce(ctx, r, note)
	}
	err := producer.Flush(ctx)
	mu.Lock()
	errs := maps.Clone(failed)
	mu.Unlock()
	if len(errs) == 0 {
		return err
	}
	return explainWorst(ctx, producer, records, errs)
}
