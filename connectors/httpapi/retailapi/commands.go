package retailapi

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/order"
)

// decodeCommand decodes a body that must be of one event type. Without an id it is a new event.
func decodeCommand[E any](intake *backend.Intake, body []byte, sent backend.BodyHeaders, eventType string) (operators.Event, *E, error) {
	e, _, err := intake.DecodeEvent(body, sent, backend.EnvelopeDefaults{ID: rand.Text(), Type: eventType})
	if err != nil {
		return e, nil, err
	}
	payload, isOfType := any(e.Payload.Value).(*E)
	if !isOfType || e.Type != eventType {
		return e, nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
			"the body's type is "+e.Type+", but this endpoint accepts only "+eventType)
	}
	return e, payload, nil
}

// checkCommand returns a command as its caller may send it.
func checkCommand(ctx context.Context, intake *backend.Intake, sent backend.BodyHeaders, e operators.Event) (operators.Event, error) {
	events := []operators.Event{e}
	err := intake.CheckRights(ctx, sent, events)
	return events[0], err
}

// submitAndRead submits a command and, if it is accepted, answers with what read finds.
func submitAndRead(ctx context.Context, cluster connectors.Cluster, what string, e operators.Event, read func() (*route.RawResponse, error)) (*route.RawResponse, error) {
	reply, err := cluster.Submit(ctx, e, false)
	if err != nil {
		return nil, problem.OfCommand(what, err)
	}
	if !backend.IsAccepted(reply) {
		return nil, problemOfOrder(reply)
	}
	answer, err := read()
	return answerAfterApply(what, answer, err)
}

// answerAfterApply passes on the result of reading back an applied command. A temporary read error
// becomes "outcome unknown", so that the client does not conclude that nothing happened.
func answerAfterApply(what string, answer *route.RawResponse, err error) (*route.RawResponse, error) {
	var p *problem.Problem
	if errors.As(err, &p) && (p.Status == http.StatusServiceUnavailable || p.Status == http.StatusTooManyRequests || p.Status == http.StatusGatewayTimeout) {
		return nil, problem.New(http.StatusGatewayTimeout, problem.CodeUnknown,
			what+" was accepted, but the result can't be read now: "+p.Detail)
	}
	return answer, err
}

// orderConflicts are the codes of what is refused because of the state of its order or reservation.
var orderConflicts = []string{order.CodeOrderCancelled, order.CodeOrderReused, order.CodeOrderPicked, order.CodeEditOutdated, order.CodeReservationReused,
	order.CodeInterventionRefused}

// problemOfOrder is [problem.OfReply], with 409 for a conflict.
func problemOfOrder(r connectors.Reply) *problem.Problem {
	p := problem.OfReply(r)
	if !slices.Contains(orderConflicts, r.Code) {
		return p
	}
	conflict := problem.New(http.StatusConflict, p.Code, p.Detail)
	conflict.DeadLetter = p.DeadLetter
	return conflict
}
