package retailapi

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// orderAPI places orders, and answers a repeated one as it did the first.
type orderAPI struct {
	backend.Parts
	decisions *decisionAPI
}

func addOrderRoutes(r *route.Router, parts backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/orders/{order}", Rule: allowOwn(access.RoleOrders).OrJob(access.RoleGuide),
		ResolveKey: func(ctx context.Context, number string) (string, error) {
			return tenancy.Of(ctx, parts.Stages).ResolveOrder(ctx, number)
		}})
	r.AllowLookup(route.Lookup{Path: "/v1/totals/{currency}", Rule: access.Allow(access.ScopeNone, access.RoleOrders),
		ResolveKey: func(_ context.Context, currency string) (string, error) { return strings.ToUpper(currency), nil }})
	r.AllowList("orders", allowOwn(access.RoleOrders).OrJob(access.RoleGuide))
	r.AllowList("sales", allowOwn(access.RoleOrders))
	q := findShipped(parts.Plan, "allocation", "decision")
	if q == nil {
		return
	}
	a := &orderAPI{Parts: parts, decisions: &decisionAPI{parts}}
	op := route.Add(r, route.Route{Pattern: "POST /v1/orders", Rule: allowOwn(access.RoleOrders),
		ID: "place-order", Summary: "Place an order and get its decision",
		Request: r.Schemas.DescribeEvent("order.placed"), Response: r.Schemas.DescribeAnswer(q, "Decision")}, a.placeOrder)
	// This changes only the document. With a required tag, huma would return its own 422 instead of codeKeyMissing.
	for _, p := range op.Parameters {
		if p.Name == "Idempotency-Key" {
			p.Required = true
		}
	}
}

// placeOrder responds with the decision once it is replicated. Repeating an order with the same
// content, under any key, returns the same decision.
func (a *orderAPI) placeOrder(ctx context.Context, in *orderBody) (*route.RawResponse, error) {
	if in.Key == "" || len(in.Key) > maxKeyBytes || !utf8.ValidString(in.Key) || strings.ContainsFunc(in.Key, unicode.IsControl) {
		return nil, problem.New(http.StatusBadRequest, codeKeyMissing,
			"the header Idempotency-Key is required and must have 1 to "+strconv.Itoa(maxKeyBytes)+
				" bytes of UTF-8 text, so that retries are safe")
	}
	e, variants, err := a.Intake.DecodeEvent(in.RawBody, in.headers, backend.EnvelopeDefaults{ID: in.Key, Type: "order.placed"})
	if err != nil {
		return nil, err
	}
	placed, isOrder := e.Payload.Value.(*event.OrderPlaced)
	if !isOrder || e.Type != "order.placed" {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
			"the body's type is "+e.Type+"; this endpoint accepts only order.placed, so send other events to /v1/events")
	}
	// The key is bound to the order as it was sent, since the check may drop other values from a retry.
	c, err := claimOf(qualifyKey(ctx, in.Key), placed)
	if err != nil {
		return nil, problem.Of("order", err)
	}
	events := append([]operators.Event{e}, variants...)
	if err := a.Intake.CheckRights(ctx, in.headers, events); err != nil {
		return nil, err
	}
	e, variants = events[0], events[1:]
	if err := a.claimKey(ctx, in, c); err != nil {
		return nil, err
	}
	for _, link := range variants { // one that fails is a dead letter, and no reason to refuse the order
		if _, err := a.Cluster.Submit(ctx, link, false); err != nil {
			return nil, problem.OfCommand("place order", err)
		}
	}
	e.ID = in.Key
	reply, err := a.Cluster.Submit(ctx, e, true)
	if err != nil {
		return nil, problem.OfCommand("place order", err)
	}
	switch {
	case reply.Outcome == core.OutcomeDuplicate:
		answer, err := a.answerDuplicateOrder(ctx, in, placed, reply.Decision)
		var p *problem.Problem
		if errors.As(err, &p) && p.Code == codeOrderExists { // a corrected body may reuse the key
			if err := a.releaseKey(ctx, c); err != nil {
				return nil, err
			}
		}
		return answerAfterApply("order", answer, err)
	case reply.Decision != "":
		answer, err := a.decisions.queryDecision(ctx, reply.Decision, connectors.Linearizable)
		return answerAfterApply("order", answer, err)
	}
	if err := a.releaseKey(ctx, c); err != nil { // nothing was applied: a corrected body may reuse the key
		return nil, err
	}
	return nil, problemOfOrder(reply)
}

type orderBody struct {
	Key     string `header:"Idempotency-Key" maxLength:"255" doc:"makes retries safe: a retry with the same key and body returns the same result. Required for an order, and for a redemption that has no event id"`
	RawBody []byte `contentType:"application/json"`
	headers backend.BodyHeaders
}

// Resolve implements huma.Resolver.
func (b *orderBody) Resolve(ctx huma.Context) []error {
	b.headers = backend.ReadBodyHeaders(ctx)
	return nil
}

// Limit (api): The `Idempotency-Key` of an order.
// Beyond (refusal): The request gets 422 `bad_parameter` if the key has over 255 characters. A key that is too long
// only in bytes gets 400 `idempotency_key_missing`.
const maxKeyBytes = 255
