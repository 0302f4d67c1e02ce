package retailapi

import (
	"context"
	"net/http"
	"slices"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
)

// intervene responds with the order once a person's wish has taken effect, and with 409 if it could not.
func (a *changeAPI) intervene(ctx context.Context, in *editInput) (*route.RawResponse, error) {
	body := addMember(in.RawBody, "order", in.Order)
	if author := findDefaultAuthor(ctx); author != "" {
		body = addMember(body, "author", author)
	}
	e, wish, err := a.decodeIntervention(in, body)
	if err != nil {
		return nil, err
	}
	var history []event.OrderChanged
	answer, err := a.changeOrder(ctx, in, wish.Action, e, func(s *orderrow.State) bool {
		history = s.History
		return isAtRest(s)
	})
	if err != nil {
		return nil, err
	}
	if obstacle := findObstacle(history, e.ID); obstacle != "" {
		return nil, problem.New(http.StatusConflict, order.CodeInterventionRefused, "the order was not changed: "+obstacle)
	}
	return answer, nil
}

// decodeIntervention refuses a body that could apply to no order, or is about another than the path.
func (a *changeAPI) decodeIntervention(in *editInput, body []byte) (operators.Event, *event.OrderIntervened, error) {
	e, wish, err := decodeCommand[event.OrderIntervened](a.Intake, body, in.Headers, "order.intervened")
	if err != nil {
		return e, nil, err
	}
	if wish.Order != in.Order {
		return e, nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			"the body specifies order "+wish.Order+", but the path specifies order "+in.Order)
	}
	if fault := wish.FindFault(); fault != "" {
		return e, nil, problem.New(http.StatusUnprocessableEntity, order.CodeInterventionRefused, fault)
	}
	return e, wish, nil
}

// findObstacle returns why the intervention with an id has had no effect, or "".
func findObstacle(history []event.OrderChanged, id string) string {
	for _, entry := range slices.Backward(history) {
		switch {
		case entry.Author == "" || entry.Document != id:
		case entry.Change == event.ChangeNotMoved:
			return entry.Because
		default:
			return ""
		}
	}
	return "another event changed the order first; a dead letter says why the intervention no longer applies"
}
