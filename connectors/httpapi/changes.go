package httpapi

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// EventBody is exported because huma skips embedded fields that are not.
type EventBody = eventBody

type editInput struct {
	EventBody
	Order string `path:"order" doc:"the order's number; the body need not repeat it"`
}

// editOrder makes the body the order's newest version, and responds with the order once that has taken effect.
func (a *api) editOrder(ctx context.Context, in *editInput) (*rawResponse, error) {
	e, placed, err := decodeCommand[event.OrderPlaced](a, addMember(in.RawBody, "order", in.Order), in.headers, "order.placed")
	if err != nil {
		return nil, err
	}
	if placed.Order != in.Order {
		return nil, newProblem(http.StatusUnprocessableEntity, codeBadParameter, "the body is of order "+placed.Order+", the path of order "+in.Order)
	}
	placed.Edit = true
	readOrder := func() (*rawResponse, error) {
		return awaitAnswer(ctx, a, "order", in.Order, &order.Question{Explained: true}, func(s *order.State) bool { return s.State == order.Decided && s.Parked == 0 })
	}
	if _, err := readOrder(); err != nil { // a parked edit could be refused after its answer
		return nil, err
	}
	if err := a.checkEvents(ctx, []operators.Event{e}); err != nil {
		return nil, err
	}
	return a.submitAndRead(ctx, "edit of order "+in.Order, e, readOrder)
}

// placeReservation responds with the reservation once it is decided. Its number makes asking again safe.
func (a *api) placeReservation(ctx context.Context, in *eventBody) (*rawResponse, error) {
	e, placed, err := decodeCommand[event.ReservationPlaced](a, in.RawBody, in.headers, "reservation.placed")
	if err != nil {
		return nil, err
	}
	if err := a.checkEvents(ctx, []operators.Event{e}); err != nil {
		return nil, err
	}
	return a.submitAndRead(ctx, "reservation "+placed.Reservation, e, func() (*rawResponse, error) {
		return awaitAnswer(ctx, a, "reservation", order.ReservationPrefix+placed.Reservation, &order.ReservationQuestion{},
			func(s *order.ReservationState) bool { return s.State != order.Deciding })
	})
}

// decodeCommand decodes a body that must be of one event type. Without an id it is a new event.
func decodeCommand[E any](a *api, body []byte, sent bodyHeaders, eventType string) (operators.Event, *E, error) {
	e, _, err := a.decodeEvent(body, sent, envelopeDefaults{id: rand.Text(), eventType: eventType})
	if err != nil {
		return e, nil, err
	}
	payload, isOfType := any(e.Payload.Value).(*E)
	if !isOfType || e.Type != eventType {
		return e, nil, newProblem(http.StatusUnprocessableEntity, codeWrongType, "the body's type is "+e.Type+", want "+eventType)
	}
	return e, payload, nil
}

// addMember gives an event's payload a member that it lacks. What is no JSON object is left to the decoder.
func addMember(body []byte, name, value string) []byte {
	var members map[string]json.RawMessage
	if json.Unmarshal(body, &members) != nil || members == nil || members[name] != nil {
		return body
	}
	payload := body
	if data := members["data"]; data != nil && members["specversion"] != nil { // a CloudEvent
		if members = nil; json.Unmarshal(data, &members) != nil || members == nil || members[name] != nil {
			return body
		}
		payload = data
	}
	member, _ := json.Marshal(map[string]string{name: value}) // strings always encode
	if member = member[1 : len(member)-1]; len(members) > 0 {
		member = append(member, ',')
	}
	at := bytes.LastIndex(body, payload) + bytes.IndexByte(payload, '{') + 1
	return slices.Concat(body[:at], member, body[at:])
}

func (a *api) submitAndRead(ctx context.Context, what string, e operators.Event, read func() (*rawResponse, error)) (*rawResponse, error) {
	reply, err := a.cfg.Cluster.Submit(ctx, e, false)
	if err != nil {
		return nil, problemOfCommand(what, err)
	}
	if !isAccepted(reply) {
		return nil, problemOfOrder(reply)
	}
	answer, err := read()
	return answerAfterApply(what, answer, err)
}

// orderConflicts are the codes of what is refused because of the state of its order or reservation.
var orderConflicts = []string{order.CodeOrderCancelled, order.CodeOrderReused, order.CodeOrderPicked, order.CodeEditOutdated, order.CodeReservationReused}

// problemOfOrder is [problemOfReply], with 409 for a conflict.
func problemOfOrder(r connectors.Reply) *Problem {
	p := problemOfReply(r)
	if !slices.Contains(orderConflicts, r.Code) {
		return p
	}
	conflict := newProblem(http.StatusConflict, p.Code, p.Detail)
	conflict.DeadLetter = p.DeadLetter
	return conflict
}

// awaitAnswer asks the allocation stage until its answer is final.
func awaitAnswer[A any, P interface {
	*A
	state.Visitable
}](ctx context.Context, a *api, query, key string, question state.Visitable, isFinal func(P) bool) (*rawResponse, error) {
	if err := checkKey(query, key); err != nil {
		return nil, err
	}
	what := query + " " + strings.TrimPrefix(key, query+"/")
	for {
		answer, index, err := queryStage[A](ctx, a, "allocation", query, key, question, connectors.Linearizable)
		if err != nil || isFinal(answer) {
			return a.revealAnswer(ctx, what, P(answer), index, err)
		}
		select {
		case <-ctx.Done():
			return nil, problemOf(what+" is still being decided", connectors.ErrUnavailable)
		case <-time.After(2 * time.Millisecond):
		}
	}
}
