package group

import (
	"context"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/leader"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// deliver carries out operations on the sink, one at a time, until ops is
// closed.
func (t *tenure) deliver(ctx context.Context, sink connectors.Sink) {
	defer close(t.opDone)
	defer sink.Close()
	var batch outBatch
	for op := range t.ops {
		o := outcome{op: op.Kind, err: batch.encode(t.g.cfg.Encoder, op.Records)}
		if o.err == nil {
			o = runOp(ctx, sink, op, batch.records)
		}
		if o.err != nil || op.Kind == leader.OpRepair {
			batch = outBatch{} // the sink may still hold it, or it is as large as the outbox
		}
		t.g.cfg.Metrics.Delivered(opNames[op.Kind], outcomeName(o.err))
		t.put(func(in *inbox) { in.outcomes = append(in.outcomes, o) })
	}
}

var opNames = [...]string{leader.OpOpen: "open", leader.OpSend: "send", leader.OpCheck: "check", leader.OpRepair: "repair"}

// outBatch holds the encoded records of one operation, in the memory of the one before.
type outBatch struct {
	records []connectors.OutRecord
	buffer  connectors.OutBuffer
}

func (b *outBatch) encode(e connectors.Encoder, records []*operators.Record) (err error) {
	b.records = slices.Grow(b.records[:0], len(records))[:len(records)]
	b.buffer.Reset()
	buffered, ok := e.(connectors.BufferEncoder)
	for i, r := range records {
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

func runOp(ctx context.Context, sink connectors.Sink, op leader.Op, records []connectors.OutRecord) outcome {
	o := outcome{op: op.Kind}
	switch op.Kind {
	case leader.OpOpen:
		o.progress, o.err = sink.Open(ctx, op.From)
	case leader.OpSend:
		o.offset, o.err = sink.Send(ctx, op.Slot, records, op.Through)
	case leader.OpCheck:
		o.twin, o.err = sink.(connectors.ProgressKeeper).Check(ctx)
	case leader.OpRepair:
		since := state.TimeOf(time.Now())
		if len(op.Records) > 0 {
			since = min(since, op.Records[0].Time-op.Lead) // Kafka has them by the wall clock
		}
		o.offset, o.delivered, o.err = sink.(connectors.ProgressKeeper).Repair(ctx, op.From, records, since)
	}
	return o
}

// RepairProgress has the leader check its progress in Kafka and begin it anew if it is
// lost. It waits until delivery goes on, and reports whether a repair was needed.
func (g *Group) RepairProgress(ctx context.Context) (repaired bool, err error) {
	var asked *tenure
	var before, done int
	var open bool
	var stopped string
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		leads, err := g.look(ctx, func(t *tenure) {
			d := t.machines.Delivery
			if t != asked {
				asked = t
				before, _ = d.Repairs()
				t.machines.RequestRepair()
			}
			if done, open = d.Repairs(); d.State() == leader.Stopped {
				stopped = d.Why()
			}
		})
		switch {
		case err != nil:
			return false, err
		case !leads:
			return false, connectors.ErrUnavailable
		case stopped != "":
			return false, fmt.Errorf("delivery stays stopped: %s", stopped)
		case !open:
			return done > before, nil
		}
		select {
		case <-ctx.Done():
			return false, fmt.Errorf("the repair goes on: %w", ctx.Err())
		case <-tick.C:
		}
	}
}
