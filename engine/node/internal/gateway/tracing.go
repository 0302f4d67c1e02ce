package gateway

import (
	"context"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/internal/lib/spans"
	"anabranch.dev/internal/lib/tracecontext"
	"anabranch.dev/operators"
)

// SubmitTraced is [Requests.SubmitEvent] for an event of the API. An event without a trace context of its own gets
// that of the request.
func (rq *Requests) SubmitTraced(ctx context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	e.Trace = tracecontext.Prefer(e.Trace, tracecontext.FromContext(ctx))
	if !rq.cfg.Spans.Wants(e.Trace) {
		return rq.SubmitEvent(ctx, e, answer)
	}
	began := time.Now()
	reply, err := rq.SubmitEvent(ctx, e, answer)
	rq.cfg.Spans.Add(&spans.Span{
		Trace: e.Trace, Step: spans.Submit, Type: group.NameEventType(rq.cfg.Plan, &e), Start: began, End: time.Now(),
		Failed: err != nil || reply.DeadLetter != "",
		// The texts of errors and replies are left out, because they may quote the event.
		Attributes: []spans.Attribute{
			spans.Text("anabranch.outcome", reply.Outcome),
			spans.Text("anabranch.code", reply.Code),
		},
	})
	return reply, err
}
