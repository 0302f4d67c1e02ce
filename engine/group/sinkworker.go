package group

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/leader"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// sinkWorker runs a leadership's sink operations, one at a time, on a goroutine of its own so
// that Kafka never blocks the lead loop. Results come back through the inbox.
type sinkWorker struct {
	cfg  *Config
	sink connectors.Sink
	ops  chan leader.Op
	done chan struct{} // closed when the goroutine has ended

	cluster atomic.Pointer[string] // the id of the Kafka cluster that the log records, if any; see [kafkaBinder]

	// Owned by the leadership's steps.
	cancel context.CancelFunc
	busy   bool
}

// sinkResult is the result of an operation; which fields are set depends on op.
type sinkResult struct {
	op        leader.OpKind
	progress  connectors.Progress
	offset    int64
	delivered int
	twin      string
	cluster   string // on which the sink has opened
	err       error
}

func newSinkWorker(cfg *Config, sink connectors.Sink) *sinkWorker {
	return &sinkWorker{cfg: cfg, sink: sink, ops: make(chan leader.Op, 1), done: make(chan struct{})}
}

func (s *sinkWorker) start(results *inbox) {
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	go s.runOps(ctx, results)
}

// close cancels the operation in flight and waits until the sink is closed.
func (s *sinkWorker) close() {
	close(s.ops)
	s.cancel()
	<-s.done
}

// startOp starts delivery's next operation, unless one is in flight.
func (s *sinkWorker) startOp(d *leader.Delivery, now state.Time) {
	if s.busy {
		return
	}
	if op := d.NextOp(now); op.Kind != leader.OpNone {
		s.busy = true
		s.ops <- op
	}
}

// finishOp hands an operation's result to the machines.
func (s *sinkWorker) finishOp(machines *leader.Leadership, r *sinkResult, now state.Time) {
	s.busy = false
	switch r.op {
	case leader.OpOpen:
		machines.FinishOpen(r.progress, r.err, now)
	case leader.OpSend:
		machines.FinishSend(r.offset, r.err, now)
	case leader.OpCheck:
		machines.FinishCheck(r.twin, r.err, now)
	case leader.OpRepair:
		machines.FinishRepair(r.offset, r.delivered, r.err, now)
	}
}

func (s *sinkWorker) runOps(ctx context.Context, results *inbox) {
	defer close(s.done)
	defer s.sink.Close()
	var batch outBatch
	for op := range s.ops {
		r := s.runOp(ctx, op, &batch)
		if r.err != nil || op.Kind == leader.OpRepair {
			batch = outBatch{} // the sink may still hold it, or it is as large as the outbox
		}
		s.cfg.Metrics.CountDelivery(opNames[op.Kind], outcomeName(r.err))
		results.postWork(func(w *work) { w.sinkResult = r })
	}
}

func (s *sinkWorker) runOp(ctx context.Context, op leader.Op, batch *outBatch) sinkResult {
	r := sinkResult{op: op.Kind, err: batch.encodeRecords(s.cfg.Encoder, op.Records)}
	if r.err == nil && op.Kind == leader.OpRepair {
		_, r.err = s.checkCluster(ctx)
	}
	if r.err != nil {
		return r
	}
	switch op.Kind {
	case leader.OpOpen:
		s.openSink(ctx, op.From, &r)
	case leader.OpSend:
		began := time.Now()
		r.offset, r.err = s.sink.Send(ctx, op.Slot, batch.records, op.Through)
		if r.err == nil && s.cfg.Spans != nil {
			s.traceDelivery(op.Records, batch.records, began)
		}
	case leader.OpCheck:
		r.twin, r.err = s.sink.(connectors.ProgressKeeper).Check(ctx)
	case leader.OpRepair:
		since := state.TimeOf(time.Now())
		if len(op.Records) > 0 {
			since = min(since, op.Records[0].Time-op.Lead) // Kafka's timestamps are wall time
		}
		r.offset, r.delivered, r.err = s.sink.(connectors.ProgressKeeper).Repair(ctx, op.From, batch.records, since)
	}
	return r
}

// recordWarmer is an encoder that can load the next records into the processor's cache.
type recordWarmer interface{ WarmRecords([]*operators.Record) }

const warmedRecords = 32

// outBatch holds the encoded records of one operation, reusing the memory of the one before.
type outBatch struct {
	records []connectors.OutRecord
	buffer  connectors.OutBuffer
}

func (b *outBatch) encodeRecords(e connectors.Encoder, records []*operators.Record) (err error) {
	b.records = slices.Grow(b.records[:0], len(records))[:len(records)]
	b.buffer.Reset()
	buffered, ok := e.(connectors.BufferEncoder)
	warmer, _ := e.(recordWarmer)
	for i, r := range records {
		if warmer != nil && i%warmedRecords == 0 {
			warmer.WarmRecords(records[i:min(i+warmedRecords, len(records))])
		}
		if ok {
			b.records[i], err = buffered.EncodeInto(&b.buffer, r)
		} else {
			b.records[i], err = e.Encode(r)
		}
		if err != nil {
			return fmt.Errorf("%w: encode record %s: %w", connectors.ErrPermanent, r.ID, err)
		}
	}
	return nil
}

// opNames and outcomeName give the labels of the delivery metric.
var opNames = [...]string{leader.OpOpen: "open", leader.OpSend: "send", leader.OpCheck: "check", leader.OpRepair: "repair"}

func outcomeName(err error) string {
	refusal, refused := errors.AsType[*connectors.RefusedError](err)
	switch {
	case err == nil:
		return "ok"
	case refused && refusal.TooLarge:
		return "too_large"
	case refused:
		return "refused"
	case errors.Is(err, connectors.ErrFenced):
		return "fenced"
	case errors.Is(err, connectors.ErrMaybe):
		return "maybe"
	case errors.Is(err, connectors.ErrPermanent), errors.Is(err, connectors.ErrKafkaReplaced):
		return "permanent"
	}
	return "retry"
}
