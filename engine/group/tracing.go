package group

import (
	"slices"
	"strconv"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// This file reports the spans of sampled events. Only a leadership does that, for its own proposals and sends, so
// neither followers nor a replay of the log repeat a span.

// NameEventType returns an event's type for a span. A rejected event's type may be any text that its sender chose.
func NameEventType(plan *topology.Plan, e *operators.Event) string {
	if plan.Input(e.Type) == nil {
		return "unknown"
	}
	return e.Type
}

// traceEntry reports the outside events of an own entry. It must run before the latency tracker forgets their arrival.
func (l *leadership) traceEntry(a *appliedEntry) {
	now := time.Now()
	for i := range a.entry.Items {
		switch it := &a.entry.Items[i]; {
		case it.Command != nil && l.cfg.Spans.Wants(it.Command.Event.Trace):
			l.traceCommit(a, &it.Command.Event, now)
		case it.Range != nil:
			l.traceRange(a, it.Range, now)
		}
	}
}

func (l *leadership) traceRange(a *appliedEntry, r *core.Range, now time.Time) {
	source := l.machines.Intake.Source(r.Partition)
	if source == nil || slices.ContainsFunc(a.Output.Seeks, func(s core.Seek) bool { return s.Partition == r.Partition }) {
		return // the range did not fit, and will be read again
	}
	for i := range r.Events {
		e := &r.Events[i]
		if !l.cfg.Spans.Wants(e.Trace) {
			continue
		}
		arrived, isKnown := l.latency.findArrival(source.ID(), e.Offset)
		if !isKnown {
			arrived = a.proposed
		}
		l.cfg.Spans.Add(&spans.Span{
			Trace: e.Trace, Step: spans.Receive, Type: NameEventType(l.cfg.Core.Plan, e), Start: arrived, End: now,
			Failed: e.Reject != nil && e.Reject.Code != operators.CodeIgnored,
			Attributes: []spans.Attribute{
				spans.Text("messaging.system", "kafka"),
				spans.Text("messaging.destination.name", source.ID().Topic),
				spans.Text("messaging.destination.partition.id", strconv.FormatInt(r.Partition.Partition, 10)),
				spans.Number("messaging.kafka.offset", e.Offset),
			},
		})
		l.traceCommit(a, e, now)
	}
}

func (l *leadership) traceCommit(a *appliedEntry, e *operators.Event, now time.Time) {
	l.cfg.Spans.Add(&spans.Span{
		Trace: e.Trace, Step: spans.Commit, Type: NameEventType(l.cfg.Core.Plan, e), Start: a.proposed, End: now,
		Attributes: []spans.Attribute{
			spans.Number("anabranch.group", int64(l.cfg.Core.Group)),
			spans.Number("anabranch.log.index", int64(a.Output.Index)),
		},
	})
}

// traceDelivery reports the records that Kafka has just accepted. sent has their encodings.
func (s *sinkWorker) traceDelivery(records []*operators.Record, sent []connectors.OutRecord, began time.Time) {
	now := time.Now()
	for i, r := range records {
		if !s.cfg.Spans.Wants(r.Cause.Trace) {
			continue
		}
		s.cfg.Spans.Add(&spans.Span{
			Trace: r.Cause.Trace, Step: spans.Deliver, Type: r.Type, Start: began, End: now,
			Attributes: []spans.Attribute{
				spans.Text("messaging.system", "kafka"),
				spans.Text("messaging.destination.name", sent[i].Topic),
				spans.Text("messaging.message.id", r.ID),
				spans.Number("anabranch.group", int64(s.cfg.Core.Group)),
			},
		})
	}
}
