package retailapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// quoteAPI says what decision an order would get.
type quoteAPI struct{ backend.Parts }

func addQuoteRoutes(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, "allocation", "quote") == nil {
		return
	}
	a := &quoteAPI{parts}
	route.Add(r, route.Route{Pattern: "POST /v1/quotes", Rule: access.Allow(access.ScopeAny, access.RoleOrders).ForBrands(access.ScopeOwn), ReadsOnly: true,
		ID: "quote-order", Summary: "Get the decision that an order would get now, without reserving stock",
		Request: describeOrderBody(r.Schemas, parts.Plan), Response: r.Schemas.RegisterSchema("Quote", r.Schemas.DescribeOutput(new(order.Quote)))}, a.quoteOrder)
}

type quoteInput struct {
	route.ReadInput
	backend.EventBody
}

// quoteOrder responds with the decision that the body would get as an order. It only reads.
func (a *quoteAPI) quoteOrder(ctx context.Context, in *quoteInput) (*route.RawResponse, error) {
	_, placed, err := decodeCommand[event.OrderPlaced](a.Intake, addMember(in.RawBody, "order", "quote"), in.Headers, "order.placed")
	if err != nil {
		return nil, err
	}
	caller := access.CallerOf(ctx)
	if caller.IsTenant() {
		if err := tenancy.NewSender(caller, a.Stages).AdoptOrder(ctx, placed); err != nil {
			return nil, problem.Of("quote", err)
		}
	}
	q := &order.QuoteQuestion{Order: *placed, Now: state.TimeOf(time.Now())}
	if placed.Reservation != "" {
		held, _, err := backend.Query[order.ReservationState](ctx, a.Stages, "allocation", "reservation", order.ReservationPrefix+placed.Reservation, &order.ReservationQuestion{}, in.Consistency)
		if err == nil {
			q.Reserved, err = held.Lines, a.Answers.CheckOwner(ctx, "reservation "+placed.Reservation, held)
		}
		if err != nil && !errors.Is(err, connectors.ErrNotFound) {
			return nil, problem.Of("quote", err)
		}
	}
	// The read begins after the reservation is read, so the stock has its holds. The answers below only name the keys to
	// ask next, and promise nothing about their state.
	ctx = connectors.BeginRead(ctx)
	for { // each turn answers all that is missing, and takes the order one step further
		answer, index, err := backend.Query[order.QuoteAnswer](ctx, a.Stages, "allocation", "quote", placed.Lines[0].SKU, q, in.Consistency)
		switch {
		case err != nil:
			return nil, problem.Of("quote", err)
		case answer.Code != "":
			return nil, problem.New(http.StatusUnprocessableEntity, answer.Code, answer.Detail)
		case answer.Quote != nil && caller.IsTenant():
			return route.EncodeAnswer("quote", tenancy.NarrowQuote(*answer.Quote), index, nil)
		case answer.Quote != nil:
			return route.EncodeAnswer("quote", answer.Quote, index, nil)
		case len(answer.Stock)+len(answer.Capacities) == 0:
			return nil, problem.Of("quote", errors.New("the order produced no decision"))
		}
		if answer.State != nil {
			q.State, q.Stock, q.Capacities = answer.State, nil, nil
		}
		if q.Stock, err = askAvailability(ctx, a.Stages, "inventory", q.Stock, answer.Stock, in.Consistency); err == nil {
			q.Capacities, err = askAvailability(ctx, a.Stages, "capacity", q.Capacities, answer.Capacities, in.Consistency)
		}
		if err != nil {
			return nil, problem.Of("quote", err)
		}
	}
}

// askAvailability appends the answers of a stage's keys.
func askAvailability(ctx context.Context, stages *backend.Stages, stage string, known []event.AvailabilityAnswered, questions []event.AvailabilityRequested,
	consistency connectors.Consistency) ([]event.AvailabilityAnswered, error) {
	answers, err := backend.ReadFound(ctx, questions, func(ctx context.Context, q event.AvailabilityRequested) (*event.AvailabilityAnswered, error) {
		answer, _, err := backend.Query[event.AvailabilityAnswered](ctx, stages, stage, "availability", q.Resource, &q, consistency)
		return answer, err
	})
	return append(known, answers...), err
}
