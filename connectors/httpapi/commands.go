package httpapi

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/policy"
)

// registerCommands adds the routes that submit events. They wait until the event is replicated.
func (a *api) registerCommands() {
	addCommandRoute(a, eventsPath, "submit-event", "Bring any event or a batch of them in, idempotent by (source, id)",
		a.schemas.describeAnyEvent(), nil, a.submitEvent)
	if q := findShipped(a.cfg.Plan, "allocation", "decision"); q != nil {
		addCommandRoute(a, "/v1/orders", "place-order", "Place an order and get its decision",
			a.schemas.describeEvent("order.placed"), a.schemas.describeAnswer(q, "Decision"), a.placeOrder)
	}
	if q := findShipped(a.cfg.Plan, "allocation", "order"); q != nil {
		addCommandRoute(a, "PUT /v1/orders/{order}", "edit-order", "Edit an order and get it as it is then",
			a.schemas.describeOrderBody(), a.schemas.describeAnswer(q, "Order"), a.editOrder)
	}
	if q := findShipped(a.cfg.Plan, "allocation", "reservation"); q != nil {
		addCommandRoute(a, "/v1/reservations", "place-reservation", "Place or change a reservation and get what it holds",
			a.schemas.describeEvent("reservation.placed"), a.schemas.describeAnswer(q, "Reservation"), a.placeReservation)
	}
	if q := findShipped(a.cfg.Plan, "allocation", "quote"); q != nil {
		addCommandRoute(a, quotesPath, "quote-order", "Get the decision that an order would get now, without holding anything",
			a.schemas.describeOrderBody(), a.schemas.registerSchema("Quote", contract.OutputSchema(new(order.Quote))), a.quoteOrder)
	}
	if q := findShipped(a.cfg.Plan, "coupon", "redemption"); q != nil {
		addCommandRoute(a, "/v1/redemptions", "redeem-coupon", "Redeem a coupon's code and learn whether it is accepted",
			a.schemas.describeEvent("coupon.redeemed"), a.schemas.describeAnswer(q, "Redemption"), a.redeemCoupon)
	}
	if q := findShipped(a.cfg.Plan, "policy", "policy"); q != nil {
		addCommandRoute(a, "/v1/policies", "publish-policy", "Publish the next version of a policy",
			a.schemas.describeEvent("policy.published"), a.schemas.describeAnswer(q, "Policy"), a.publishPolicy)
		addTypedRoute(a, http.MethodGet, "/v1/policies", "list-policies", "All policies, each with its version in force", a.listPolicies)
	}
}

const (
	eventsPath = "/v1/events"
	quotesPath = "/v1/quotes"
)

// APISource is the source of events that name none.
const APISource = "api"

type eventBody struct {
	RawBody []byte `contentType:"application/json"`
	headers bodyHeaders
}

// Resolve implements huma.Resolver.
func (b *eventBody) Resolve(ctx huma.Context) []error {
	b.headers = readBodyHeaders(ctx)
	b.headers.addReaderNames(ctx)
	return nil
}

// problemOfReply is the problem for an event that was not applied.
func problemOfReply(r connectors.Reply) *Problem {
	p := newProblem(http.StatusUnprocessableEntity, cmp.Or(r.Code, r.Outcome), "the event could not be applied: "+r.Outcome+" "+r.Code)
	if r.Detail != "" {
		p.Detail += "; " + r.Detail
	}
	p.DeadLetter = r.DeadLetter
	return p
}

func (a *api) submitEvent(ctx context.Context, in *eventBody) (*response[outcomeBody], error) {
	members, err := a.decodeEvents(in.RawBody, in.headers, envelopeDefaults{})
	if err != nil {
		return nil, err
	}
	if err := a.checkEvents(ctx, members...); err != nil {
		return nil, err
	}
	if len(members) == 1 {
		return a.submitWithVariants(ctx, members[0])
	}
	all, err := a.submitBatch(ctx, members)
	if err != nil {
		return nil, err
	}
	for i := range all.Body.Events {
		all.Body.Events[i].UnknownFields = in.headers.request.unknownByMember[i]
	}
	return all, nil
}

// submitWithVariants submits an event and the variants that follow it.
func (a *api) submitWithVariants(ctx context.Context, events []operators.Event) (*response[outcomeBody], error) {
	what := "event " + events[0].ID
	reply, err := a.cfg.Cluster.Submit(ctx, events[0], false)
	if err != nil {
		return nil, problemOfCommand(what, err)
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
	for _, e := range events[1:] {
		next, err := a.cfg.Cluster.Submit(ctx, e, false)
		if err != nil {
			return nil, newProblem(http.StatusGatewayTimeout, codeUnknown, what+" has not reached all pseudonyms of the person; send it again: "+err.Error())
		}
		if isAccepted(reply) && !isAccepted(next) {
			reply = next
		}
	}
	return outcomeOf(reply), nil
}

func isAccepted(r connectors.Reply) bool {
	return r.Outcome == core.OutcomeApplied || r.Outcome == core.OutcomeDuplicate
}

// publishPolicy responds with the version then in force. A body without an id is always a new
// proposal, even if it repeats an earlier one.
func (a *api) publishPolicy(ctx context.Context, in *eventBody) (*rawResponse, error) {
	defaults := envelopeDefaults{id: rand.Text(), eventType: "policy.published"}
	e, _, err := a.decodeEvent(in.RawBody, in.headers, defaults)
	if err != nil {
		return nil, err
	}
	if e.Type != defaults.eventType {
		return nil, newProblem(http.StatusUnprocessableEntity, codeWrongType, "the body's type is "+e.Type+", want "+defaults.eventType)
	}
	if p, ok := e.Payload.Value.(*event.PolicyPublished); ok {
		if faults := policy.FindUnreachable(p); len(faults) > 0 {
			return nil, newProblem(http.StatusUnprocessableEntity, policy.CodeInvalid, strings.Join(faults, "; "))
		}
	}
	reply, err := a.cfg.Cluster.Submit(ctx, e, false)
	if err != nil {
		return nil, problemOfCommand("publish policy", err)
	}
	if !isAccepted(reply) {
		return nil, problemOfReply(reply)
	}
	key := ""
	if input := a.cfg.Plan.Input(e.Type); input != nil && e.Payload.Value != nil {
		key = input.Key(e.Payload.Value)
	}
	answer, err := a.queryJSON(ctx, "policy", "policy", key, &policy.Question{}, connectors.Linearizable)
	return answerAfterApply("policy", answer, err)
}

// answerAfterApply passes on the result of reading back an applied command. A temporary read error
// becomes "outcome unknown", so that the client does not conclude that nothing happened.
func answerAfterApply(what string, answer *rawResponse, err error) (*rawResponse, error) {
	var p *Problem
	if errors.As(err, &p) && (p.Status == http.StatusServiceUnavailable || p.Status == http.StatusTooManyRequests || p.Status == http.StatusGatewayTimeout) {
		return nil, newProblem(http.StatusGatewayTimeout, codeUnknown, what+" is taken, but what came of it can't be shown now: "+p.Detail)
	}
	return answer, err
}

// outcomeBody is the JSON form of a Reply.
type outcomeBody struct {
	Outcome    string `json:"outcome" enum:"applied,duplicate,dead_letter,answer,refused,ignored"`
	Code       string `json:"code,omitempty" doc:"why it was dead-lettered or refused; if ignored, what it is counted as"`
	DeadLetter string `json:"dead_letter,omitempty" doc:"id of the dead letter"`
	Decision   string `json:"decision,omitempty" doc:"id of the decision"`
	Detail     string `json:"detail,omitempty" doc:"the code explained, for people"`

	// Handlers set these only for members of a batch: [namingWriter] adds those of the whole.
	UnknownFields     []string `json:"unknown_fields,omitempty" doc:"that were ignored, such as lines[].colour"`
	UnknownParameters []string `json:"unknown_parameters,omitempty" doc:"of the query, which were ignored"`

	Events []outcomeBody `json:"events,omitempty" doc:"of a batch of several: the outcome of each, in order"`
}

func outcomeOf(r connectors.Reply) *response[outcomeBody] {
	return &response[outcomeBody]{Index: r.Index, Body: outcomeBody{
		Outcome: r.Outcome, Code: r.Code, DeadLetter: r.DeadLetter, Decision: r.Decision, Detail: r.Detail}}
}
