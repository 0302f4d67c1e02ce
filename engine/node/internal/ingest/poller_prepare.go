package ingest

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/wait"
)

// This file is how the [Poller] waits for what a record needs, such as its schema. The partition is taken
// from the fetcher meanwhile, and is fetched again from that record.
//
// That alone does not let the others go on. A group merges its partitions in the order in which their records
// came, so it waits for one that has unread records, until that reports [connectors.ErrUnprepared].

// preparation is the wait of one partition.
type preparation struct {
	partition connectors.PartitionID
	record    connectors.RawRecord
	cancel    context.CancelFunc
}

// prepareResult is the outcome of one attempt, or errStillPreparing.
type prepareResult struct {
	*preparation
	err error
}

const (
	prepareTimeout    = 5 * time.Second
	prepareRetryEvery = time.Second
	// A sound registry answers within the grace, so that records keep their order, also when a new leader has no
	// schemas yet. It is granted only now and then, or a topic with ever new schemas would hold the others for good.
	prepareGrace      = 500 * time.Millisecond
	prepareGraceEvery = 10 * time.Second
)

// errStillPreparing ends the other partitions' wait while the first attempt goes on. It is no fault.
var errStillPreparing = fmt.Errorf("%w: its schema is being fetched or compiled", connectors.ErrUnprepared)

// cutUnprepared ends a fetch before the first record that can't be decoded yet, and begins to prepare that.
func (po *Poller) cutUnprepared(ctx context.Context, fetcher connectors.Fetcher, t *inputTopic, f *connectors.Fetch) {
	preparer, _ := t.decoder.(connectors.Preparer)
	for i := range f.Records {
		r := &f.Records[i]
		r.Partition = f.Partition.Partition
		if preparer == nil || r.Control || preparer.IsPrepared(r) {
			continue
		}
		ctx, cancel := context.WithCancel(ctx)
		p := &preparation{f.Partition, cloneRecord(*r), cancel}
		f.Records, f.Position, po.preparing[f.Partition] = f.Records[:i], r.Offset, p
		fetcher.Remove(f.Partition)
		po.beginPreparation(ctx, t, p)
		return
	}
}

func (po *Poller) beginPreparation(ctx context.Context, t *inputTopic, p *preparation) {
	firstAttempt, endFirstAttempt := context.WithCancel(ctx)
	if !po.cfg.IsReadFirst(t.alias) { // The others refer to reference data, so they need its schema too.
		grace := po.grantGrace(t.Name, time.Now())
		po.preparers.Go(func() {
			if wait.Sleep(firstAttempt, grace) {
				po.reportPreparation(p, errStillPreparing)
			}
		})
	}
	po.preparers.Go(func() {
		err := po.prepareRecord(ctx, p)
		endFirstAttempt()
		po.reportPreparation(p, err)
		for err != nil && wait.Sleep(ctx, prepareRetryEvery) {
			err = po.prepareRecord(ctx, p)
			po.reportPreparation(p, err)
		}
	})
}

// grantGrace returns how much longer the other partitions may wait for a topic's schemas.
func (po *Poller) grantGrace(topic string, now time.Time) time.Duration {
	maps.DeleteFunc(po.graceSince, func(_ string, since time.Time) bool { return now.Sub(since) >= prepareGraceEvery })
	if po.graceSince[topic].IsZero() {
		po.graceSince[topic] = now
	}
	return max(0, prepareGrace-now.Sub(po.graceSince[topic]))
}

func cloneRecord(r connectors.RawRecord) connectors.RawRecord {
	r.Key, r.Value, r.Headers = bytes.Clone(r.Key), bytes.Clone(r.Value), slices.Clone(r.Headers)
	for i := range r.Headers {
		r.Headers[i].Value = bytes.Clone(r.Headers[i].Value)
	}
	return r
}

// prepareRecord makes one attempt, with the topic's current mapping.
func (po *Poller) prepareRecord(ctx context.Context, p *preparation) error {
	if t := po.topics.table.Load().findTopic(p.partition.Topic); t != nil {
		return t.prepareRecord(ctx, &p.record)
	}
	return nil
}

func (po *Poller) reportPreparation(p *preparation, err error) {
	po.mu.Lock()
	defer po.mu.Unlock()
	po.prepared = append(po.prepared, prepareResult{p, err})
	po.wake()
}

func (t *inputTopic) prepareRecord(ctx context.Context, r *connectors.RawRecord) error {
	preparer, ok := t.decoder.(connectors.Preparer)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, prepareTimeout)
	defer cancel()
	if err := preparer.Prepare(ctx, r); err != nil {
		return fmt.Errorf("%w: %w", connectors.ErrUnprepared, err)
	}
	return nil
}

// resumePrepared fetches again what is prepared, and returns the failures as fetches.
func (po *Poller) resumePrepared(f connectors.Fetcher, results []prepareResult) (failed []connectors.Fetch) {
	for _, r := range results {
		switch p, offset := r.partition, r.record.Offset; {
		case po.preparing[p] != r.preparation:
		case r.err != nil:
			failed = append(failed, connectors.Fetch{Partition: p, From: offset, Position: offset, Err: r.err})
		default:
			po.endPreparation(p)
			f.Assign(p, offset)
			if po.paused[p] {
				f.Pause(p)
			}
		}
	}
	return failed
}

func (po *Poller) endPreparation(id connectors.PartitionID) {
	if p := po.preparing[id]; p != nil {
		p.cancel()
		delete(po.preparing, id)
	}
}
