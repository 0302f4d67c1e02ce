package retailapi

import (
	"context"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

// answerDuplicateOrder answers a duplicate order with its decision if the terms are the same, and
// otherwise with a conflict. If decision is empty (the order came under another event id, or is
// still being decided), it waits for the order's first decision.
func (a *orderAPI) answerDuplicateOrder(ctx context.Context, in *orderBody, placed *event.OrderPlaced, decision string) (*route.RawResponse, error) {
	key := placed.Order
	for {
		before, err := readOrder(ctx, a.Stages, key)
		if err != nil {
			return nil, problem.Of("order "+key, err)
		}
		if err := a.Answers.CheckOwner(ctx, "order "+key, before); err != nil {
			return nil, err
		}
		if before.Imported != "" && len(before.Decisions) == 0 {
			return nil, problem.New(http.StatusConflict, codeOrderExists, "order "+key+" was imported, so it has no decision; see GET /v1/orders/"+key)
		}
		retry, err := a.isRetry(ctx, in, placed, before)
		if err != nil {
			return nil, problem.Of("order "+key, err)
		}
		if !retry {
			return nil, problem.New(http.StatusConflict, codeOrderExists,
				"order "+key+" was already placed with different content; see GET /v1/orders/"+key)
		}
		if decision == "" && len(before.Decisions) > 0 {
			decision = before.Decisions[0].ID
			if order.WasReopened(before) { // the first is void
				decision = before.Decisions[len(before.Decisions)-1].ID
			}
		}
		if decision != "" {
			return a.decisions.queryDecision(ctx, decision, connectors.Linearizable)
		}
		if !wait.Sleep(ctx, 5*time.Millisecond) {
			return nil, problem.Of("order "+key+" has no decision to show", connectors.ErrUnavailable)
		}
	}
}

// isRetry reports whether a request is for an order that the cluster knows, and not for another with its number.
func (a *orderAPI) isRetry(ctx context.Context, in *orderBody, placed *event.OrderPlaced, known *orderrow.State) (bool, error) {
	if !order.HasTerms(known, placed, state.TimeOf(time.Now())) {
		return false, nil
	}
	levels, ok := a.Cluster.(connectors.LevelReader)
	if !ok || levels.ReadLevel() < feature.BuyerConflicts {
		return true, nil // some node may not know the question about the buyer
	}
	if same, err := a.hasSameBuyer(ctx, placed, known); same || err != nil {
		return same, err
	}
	// An event's time chooses the version of the pseudonym key, and the key may have been rotated since the order.
	// The cluster may have been upgraded too.
	then := in.headers.WithTime(known.Placed)
	for _, headers := range []backend.BodyHeaders{then, then.WithFormerPseudonyms()} {
		_, placedThen, err := decodeCommand[event.OrderPlaced](a.Intake, in.RawBody, headers, "order.placed")
		if err != nil {
			return false, err
		}
		if same, err := a.hasSameBuyer(ctx, placedThen, known); same || err != nil {
			return same, err
		}
	}
	return false, nil
}

func (a *orderAPI) hasSameBuyer(ctx context.Context, placed *event.OrderPlaced, known *orderrow.State) (bool, error) {
	question := order.NewBuyerQuestion(known, placed)
	if question == nil {
		return true, nil
	}
	answer, _, err := backend.Query[order.BuyerAnswer](ctx, a.Stages, "allocation", "buyer", placed.Order, question, connectors.Linearizable)
	if err != nil {
		return false, err
	}
	return !answer.Differs, nil
}
