package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

type quoteInput struct {
	ReadInput
	EventBody
}

// quoteOrder responds with the decision that the body would get as an order. It only reads.
func (a *api) quoteOrder(ctx context.Context, in *quoteInput) (*rawResponse, error) {
	_, placed, err := decodeCommand[event.OrderPlaced](a, addMember(in.RawBody, "order", "quote"), in.headers, "order.placed")
	if err != nil {
		return nil, err
	}
	q := &order.QuoteQuestion{Order: *placed, Now: state.TimeOf(time.Now())}
	if placed.Reservation != "" {
		held, _, err := queryStage[order.ReservationState](ctx, a, "allocation", "reservation", order.ReservationPrefix+placed.Reservation, &order.ReservationQuestion{}, in.Consistency)
		if err == nil {
			q.Reserved, err = held.Lines, a.checkOwner(ctx, "reservation "+placed.Reservation, held)
		}
		if err != nil && !errors.Is(err, connectors.ErrNotFound) {
			return nil, problemOf("quote", err)
		}
	}
	for { // each turn answers all that is missing; an order asks its SKUs once, and a capacity for at most three days
		answer, index, err := queryStage[order.QuoteAnswer](ctx, a, "allocation", "quote", placed.Lines[0].SKU, q, in.Consistency)
		switch {
		case err != nil:
			return nil, problemOf("quote", err)
		case answer.Code != "":
			return nil, newProblem(http.StatusUnprocessableEntity, answer.Code, answer.Detail)
		case answer.Quote != nil:
			return encodeAnswer("quote", answer.Quote, index, nil)
		case len(answer.Stock)+len(answer.Capacities) == 0:
			return nil, problemOf("quote", errors.New("the order has come to no decision"))
		}
		if q.Stock, err = a.askAvailability(ctx, "inventory", q.Stock, answer.Stock, in.Consistency); err == nil {
			q.Capacities, err = a.askAvailability(ctx, "capacity", q.Capacities, answer.Capacities, in.Consistency)
		}
		if err != nil {
			return nil, problemOf("quote", err)
		}
	}
}

// askAvailability appends the answers of a stage's keys. It asks several at once, so that they share the check of leadership.
func (a *api) askAvailability(ctx context.Context, stage string, known []event.AvailabilityAnswered, questions []event.AvailabilityRequested,
	consistency connectors.Consistency) ([]event.AvailabilityAnswered, error) {
	const atOnce = 32
	answers := make([]event.AvailabilityAnswered, len(questions))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce)
	for i := range questions {
		group.Go(func() error {
			answer, _, err := queryStage[event.AvailabilityAnswered](ctx, a, stage, "availability", questions[i].Resource, &questions[i], consistency)
			if err == nil {
				answers[i] = *answer
			}
			return err
		})
	}
	err := group.Wait()
	return append(known, answers...), err
}
