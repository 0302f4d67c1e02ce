package wire

import (
	"anabranch.dev/internal/lib/prefetch"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// payloadBytes cover a decision, which is the most frequent large payload.
const payloadBytes = 256

// WarmRecords loads some dozen records into the processor's cache, which they have left while they waited in
// the outbox. Each loop follows one pointer for all records, so that its misses overlap. It affects only timing.
func (e *Encoder) WarmRecords(records []*operators.Record) {
	for _, r := range records {
		prefetch.Value(r)
	}
	for _, r := range records {
		prefetch.Text(r.ID)
		prefetch.Text(r.Key)
		prefetch.Text(r.Cause.ID)
		prefetch.Pointee(r.Payload.Value, payloadBytes)
	}
	visitFirstLines(records, func(l *event.DecidedLine) { prefetch.Value(l) })
	visitFirstLines(records, func(l *event.DecidedLine) {
		if len(l.Parts) > 0 {
			prefetch.Value(&l.Parts[0])
		}
	})
	visitFirstLines(records, func(l *event.DecidedLine) {
		if len(l.Parts) > 0 {
			prefetch.Text(l.Parts[0].Location)
		}
	})
}

// visitFirstLines calls fn with the first line of each decision.
func visitFirstLines(records []*operators.Record, fn func(*event.DecidedLine)) {
	for _, r := range records {
		if d, ok := r.Payload.Value.(*event.AllocationDecided); ok && len(d.Lines) > 0 {
			fn(&d.Lines[0])
		}
	}
}
