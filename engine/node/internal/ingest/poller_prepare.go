package ingest

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/wait"
)

// This file is how the [Poller] waits for what a record needs, such as its schema. The partition is taken
// from the fetcher meanwhile, and is fetched again from that record. Its group keeps the order of arrival, and so waits for
// it until an attempt has failed, or has been compiling for long.

// preparation is the wait of one partition.
type preparation struct {
	partition connectors.PartitionID
	record    connectors.RawRecord
	cancel    context.CancelFunc
}

// prepareResult is the outcome of one attempt, or [errCompiling] before that.
type prepareResult struct {
	*preparation
	err error
}

const (
	prepareTimeout    = 5 * time.Second
	prepareRetryEvery = time.Second
	// compilePatience is far more than an ordinary schema takes, so that such a topic keeps its place in the order of arrival.
	compilePatience = 200 * time.Millisecond
)

var errCompiling = fmt.Errorf("%w: its schema is still being compiled", connectors.ErrUnprepared)

// cutUnprepared ends a fetch before the first record that can't be decoded yet, and begins to prepare that.
func (po *Poller) cutUnprepared(ctx context.Context, fetcher connectors.Fetcher, decoder connectors.Decoder, f *connectors.Fetch) {
	preparer, _ := decoder.(connectors.Preparer)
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
		po.preparers.Go(func() { po.prepareRecord(ctx, p) })
		if compiler, ok := decoder.(connectors.Compiler); ok {
			po.preparers.Go(func() { po.watchCompiler(ctx, compiler, p) })
		}
		return
	}
}

func cloneRecord(r connectors.RawRecord) connectors.RawRecord {
	r.Key, r.Value, r.Headers = bytes.Clone(r.Key), bytes.Clone(r.Value), slices.Clone(r.Headers)
	for i := range r.Headers {
		r.Headers[i].Value = bytes.Clone(r.Headers[i].Value)
	}
	return r
}

// prepareRecord tries until it succeeds or ctx ends, each time with the topic's current mapping.
func (po *Poller) prepareRecord(ctx context.Context, p *preparation) {
	for {
		var err error
		if t := po.topics.table.Load().findTopic(p.partition.Topic); t != nil {
			err = t.prepareRecord(ctx, &p.record)
		}
		po.reportPreparation(p, err)
		if err == nil || !wait.Sleep(ctx, prepareRetryEvery) {
			return
		}
	}
}

// watchCompiler lets the other partitions go on once two looks in a row have found the record's schema being compiled.
func (po *Poller) watchCompiler(ctx context.Context, compiler connectors.Compiler, p *preparation) {
	wasCompiling := false
	for wait.Sleep(ctx, compilePatience) {
		isCompiling := compiler.IsCompiling(&p.record)
		if wasCompiling && isCompiling {
			po.reportPreparation(p, errCompiling)
			return
		}
		wasCompiling = isCompiling
	}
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
