package httpapi

import (
	"cmp"
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// eventAPI takes events of any type in. It answers once they are replicated.
type eventAPI struct {
	backend.Parts
	switches *route.Switches
	domain   *Domain
}

// addRoute admits whoever may send some event. Each event has a rule of its own, which the document shows too.
func (a *eventAPI) addRoute(r *route.Router, plan *topology.Plan, policy access.Policy) {
	senders := access.Allow(access.ScopeOwn, access.RoleOrders, access.RoleAct, access.RoleOperate, access.RoleGuide, access.RoleMarketer)
	op := route.Add(r, route.Route{Pattern: "POST /v1/events", Rule: senders.ForBrands(access.ScopeOwn),
		ID: "submit-event", Summary: "Submit an event or a batch of events, idempotent by (source, id)",
		Request: r.Schemas.DescribeAnyEvent(), TakesParameter: backend.IsReaderParameter,
		BodyFactor: wire.ReportFactor, // the intake refuses all but tag reads of such a size
	}, a.submitEvent)
	rules := map[string]access.Rule{}
	for _, in := range plan.Inputs {
		rules[in.Type] = policy.FindEventRule(plan.Input(in.Type))
	}
	documentTypeRules(op, plan, rules)
}

// typeRulesExtension is the member of an OpenAPI operation that shows the rule of each event or record type.
const typeRulesExtension = route.RuleExtension + "-by-type"

// documentTypeRules adds the rules of event or record types to the operation that carries them.
func documentTypeRules(op *huma.Operation, plan *topology.Plan, rules map[string]access.Rule) {
	fitted := map[string]access.Rule{}
	for name, rule := range rules {
		fitted[name] = access.FitRule(plan, rule)
	}
	op.Extensions[typeRulesExtension] = fitted
}

func (a *eventAPI) submitEvent(ctx context.Context, in *backend.EventBody) (*route.Response[outcomeBody], error) {
	members, err := a.Intake.DecodeEvents(in.RawBody, in.Headers, backend.EnvelopeDefaults{})
	if err != nil {
		return nil, err
	}
	if err := a.Intake.CheckRights(ctx, in.Headers, members...); err != nil {
		return nil, err
	}
	if len(members) == 1 {
		return a.submitWithVariants(ctx, members[0], new(atomic.Int64))
	}
	all, err := a.submitBatch(ctx, members)
	if err != nil {
		return nil, err
	}
	for i := range all.Body.Events {
		all.Body.Events[i].UnknownFields = in.Headers.ListUnknownFields(i)
		all.Body.Events[i].DroppedFields = in.Headers.ListDroppedFields(i)
	}
	return all, nil
}

// submitWithVariants submits an event and the variants that follow it.
func (a *eventAPI) submitWithVariants(
	ctx context.Context, events []operators.Event, forecastTime *atomic.Int64,
) (*route.Response[outcomeBody], error) {
	what := "event " + events[0].ID
	// Links go first, so that the event meets the customer, or the erasure, that is stored under a former pseudonym.
	var later []operators.Event
	for _, e := range events[1:] {
		if !a.Intake.IsDerived(&e, &events[0]) {
			later = append(later, e)
			continue
		}
		// A link that is rejected becomes a dead letter, and is no reason to refuse the event.
		_, err := a.Cluster.Submit(ctx, e, false)
		if err != nil {
			return nil, problem.OfCommand(what, err)
		}
	}
	forecast := a.readForecast(ctx, events, forecastTime)
	reply, err := a.Cluster.Submit(ctx, events[0], false)
	if err != nil {
		return nil, problem.OfCommand(what, err)
	}
	if r := events[0].Reject; r != nil {
		_, reply.Detail = wire.ExplainReject(r)
	}
	if reply.Code == operators.CodeKeyInvalid {
		reply.Detail = cmp.Or(reply.Detail, reply.Code) + "; a key is empty or too long: check the field that this event type is keyed by"
	}
	if reply.Outcome == core.OutcomeIgnored {
		reply.Code = events[0].Type
	}
	// Also after a duplicate: the earlier request may have stopped between the events.
	for _, e := range later {
		next, err := a.Cluster.Submit(ctx, e, false)
		if err != nil {
			return nil, problem.New(http.StatusGatewayTimeout, problem.CodeUnknown,
				what+" may not have been applied to all of the person's pseudonyms; send it again: "+err.Error())
		}
		if backend.IsAccepted(reply) && !backend.IsAccepted(next) {
			reply = next
		}
	}
	answer := outcomeOf(reply)
	answer.Body.noteForecast(forecast)
	a.noteOff(ctx, &answer.Body, &events[0])
	return answer, nil
}

// readForecast limits all forecasts of a request to a quarter of its time. A group that can't be read must not prevent
// an event, or the rest of its batch. spent is the time that the earlier forecasts took.
func (a *eventAPI) readForecast(ctx context.Context, events []operators.Event, spent *atomic.Int64) Forecast {
	if a.domain.Forecast == nil {
		return Forecast{}
	}
	began, budget := time.Now(), a.Timeout/4-time.Duration(spent.Load())
	if deadline, ok := ctx.Deadline(); ok {
		budget = min(budget, deadline.Sub(began)/2)
	}
	forecast := a.domain.Forecast(ctx, a.Stages, events, began.Add(budget))
	spent.Add(int64(time.Since(began)))
	return forecast
}

// noteForecast also applies to a duplicate, whose sender may have missed the first response.
func (b *outcomeBody) noteForecast(f Forecast) {
	if b.Outcome != core.OutcomeApplied && (b.Outcome != core.OutcomeDuplicate || f.SparesDuplicate) {
		return
	}
	b.Detail = cmp.Or(b.Detail, f.Detail)
	if f.Refusal != "" {
		b.Outcome, b.Code = core.OutcomeRefused, f.Refusal
	}
}

// noteOff tells the sender of an event if its feature is switched off.
func (a *eventAPI) noteOff(ctx context.Context, answer *outcomeBody, e *operators.Event) {
	answer.Off = a.switches.ListOffFor(ctx, e.Payload.Value)
	if len(answer.Off) == 0 {
		return
	}
	answer.Detail = cmp.Or(answer.Detail, answer.Off[0].Detail) // older clients show only the detail
	if answer.Outcome != core.OutcomeApplied {
		return
	}
	if code := a.switches.FindRefusal(ctx, e.Payload.Value); code != "" {
		answer.Outcome, answer.Code = core.OutcomeRefused, code
	}
}

// outcomeBody is the JSON form of a Reply.
type outcomeBody struct {
	// What became of the event.
	Outcome    string `json:"outcome" enum:"applied,duplicate,dead_letter,answer,refused,ignored"`
	Code       string `json:"code,omitempty" doc:"why the event was dead-lettered or rejected; for an ignored event, the type under which it is counted"`
	DeadLetter string `json:"dead_letter,omitempty" doc:"id of the dead letter"`
	Decision   string `json:"decision,omitempty" doc:"id of the decision"`
	Detail     string `json:"detail,omitempty" doc:"human-readable explanation of the code, or a note on a disabled feature or on what the event left undone"`

	Off []route.FeatureOff `json:"off,omitempty" doc:"disabled features that the event needs"`

	// Handlers set these only for members of a batch: the router adds those of the whole.
	UnknownFields     []string `json:"unknown_fields,omitempty" doc:"unknown fields that were ignored, such as lines[].colour"`
	UnknownParameters []string `json:"unknown_parameters,omitempty" doc:"unknown query parameters that were ignored"`
	DroppedFields     []string `json:"dropped_fields,omitempty" doc:"fields from which a value was dropped, because the token's location or brand limits do not permit that value"`

	Events []outcomeBody `json:"events,omitempty" doc:"for a batch: the outcome of each event, in request order"`
}

func outcomeOf(r connectors.Reply) *route.Response[outcomeBody] {
	return &route.Response[outcomeBody]{Index: r.Index, Body: outcomeBody{
		Outcome: r.Outcome, Code: r.Code, DeadLetter: r.DeadLetter, Decision: r.Decision,
		Detail: problem.TruncateDetail(r.Detail)}}
}
