package group

import (
	"context"
	"fmt"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
)

// deliver carries out operations on the sink, one at a time, until ops is
// closed.
func (t *tenure) deliver(ctx context.Context, sink connectors.Sink) {
	defer close(t.opDone)
	defer sink.Close()
	for op := range t.ops {
		o := t.runOp(ctx, sink, op)
		t.g.cfg.Metrics.Delivered(opNames[op.Kind], outcomeName(o.err))
		t.put(func(in *inbox) { in.outcomes = append(in.outcomes, o) })
	}
}

var opNames = [...]string{leader.OpOpen: "open", leader.OpSend: "send", leader.OpCheck: "check", leader.OpRepair: "repair"}

func (t *tenure) runOp(ctx context.Context, sink connectors.Sink, op leader.Op) outcome {
	o := outcome{op: op.Kind}
	records := make([]connectors.OutRecord, len(op.Records))
	for i, r := range op.Records {
		if records[i], o.err = t.g.cfg.Encoder.Encode(r); o.err != nil {
			o.err = fmt.Errorf("%w: encode record %s: %w", connectors.ErrPermanent, r.ID, o.err)
			return o
		}
	}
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
