package retailapi

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// changeAPI edits orders, and places and changes reservations.
type changeAPI struct{ backend.Parts }

func addChangeRoutes(r *route.Router, parts backend.Parts) {
	a := &changeAPI{parts}
	rule := allowOwn(access.RoleOrders)
	r.AllowLookup(route.Lookup{Path: "/v1/reservations/{reservation}", Rule: rule,
		ResolveKey: func(ctx context.Context, number string) (string, error) {
			return tenancy.Of(ctx, parts.Stages).Qualify(number), nil
		}})
	if q := findShipped(parts.Plan, "allocation", "order"); q != nil {
		route.Add(r, route.Route{Pattern: "PUT /v1/orders/{order}", Rule: rule,
			ID: "edit-order", Summary: "Edit an order and get the updated order",
			Request: describeOrderBody(r.Schemas, parts.Plan), Response: r.Schemas.DescribeAnswer(q, "Order")}, a.editOrder)
		route.Add(r, route.Route{Pattern: "POST /v1/orders/{order}/interventions", Rule: rule,
			ID:      "intervene-in-order",
			Summary: "Move an order, put it on hold, release it or re-source it, and get the updated order",
			Request: describeBody(r.Schemas, parts.Plan, "order.intervened", "InterventionBody", "order", "author"), Response: r.Schemas.DescribeAnswer(q, "Order")}, a.intervene)
		a.addPreviewRoute(r, r.Schemas.DescribeAnswer(q, "Order"))
	}
	if q := findShipped(parts.Plan, "allocation", "reservation"); q != nil {
		route.Add(r, route.Route{Pattern: "POST /v1/reservations", Rule: rule,
			ID: "place-reservation", Summary: "Place or change a reservation and get the reserved stock",
			Request: r.Schemas.DescribeEvent("reservation.placed"), Response: r.Schemas.DescribeAnswer(q, "Reservation")}, a.placeReservation)
	}
}

var reservationEntries = []accessEntry{
	entryFor(func(e *event.ReservationPlaced) eventAccess {
		return eventAccess{
			brand:    func(s sending) error { return s.sender.AdoptReservation(s.ctx, e) },
			location: e.Location,
			check:    func(s sending) error { return s.checkOrigin(s.ctx, order.ReservationPrefix+e.Reservation, true) },
		}
	}),
	entryFor(func(e *event.ReservationCancelled) eventAccess {
		return eventAccess{
			brand: func(s sending) error { return s.sender.QualifyAll(&e.Reservation) },
			owner: func(s sending) error { return s.checkOrigin(s.ctx, order.ReservationPrefix+e.Reservation, false) },
		}
	}),
	entryFor(func(r *event.ReservationDecided) recordAccess {
		return recordAccess{
			owners: listPartOwners(r.Lines, partsOfDecided),
			forLocations: func(v view) state.Visitable {
				part := *r
				part.Lines = selectServedLines(v, r.Lines, partsOfDecided)
				return &part
			},
			forBrands: tenancy.DescribeReservationRecord(r, r.Reservation),
		}
	}),
	entryFor(func(r *event.ReservationReleased) recordAccess {
		return recordAccess{
			owners: listPartOwners(r.Lines, partsOfReleased),
			forLocations: func(v view) state.Visitable {
				part := *r
				part.Lines = selectServedLines(v, r.Lines, partsOfReleased)
				return &part
			},
			forBrands: tenancy.DescribeReservationRecord(r, r.Reservation),
		}
	}),
	entryFor(func(a *order.ReservationState) answerAccess {
		key := order.ReservationPrefix + a.Reservation
		return answerAccess{
			order:        key,
			brandOwner:   func(r reading) error { return r.tenant().CheckOrder(r.ctx, key, nil) },
			forLocations: func(r reading) (state.Visitable, error) { return r.narrowReservation(*a) },
			forBrands:    func(r reading) (state.Visitable, error) { return tenancy.NarrowReservation(*a), nil },
		}
	}),
}

type editInput struct {
	backend.EventBody
	Order string `path:"order" doc:"the order's number; the body need not repeat it"`
}

// editOrder makes the body the order's newest version, and responds with the order once that has taken effect.
func (a *changeAPI) editOrder(ctx context.Context, in *editInput) (*route.RawResponse, error) {
	e, placed, err := decodeCommand[event.OrderPlaced](a.Intake, addMember(in.RawBody, "order", in.Order), in.Headers, "order.placed")
	if err != nil {
		return nil, err
	}
	if placed.Order != in.Order {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
			"the body specifies order "+placed.Order+", but the path specifies order "+in.Order)
	}
	placed.Edit = true
	return a.changeOrder(ctx, in, "edit", e, isAtRest)
}

// changeOrder submits a command between two reads of its order, each of which waits until isFinal holds.
// The first read keeps the command from being parked in most cases, so a rejection comes with the response.
func (a *changeAPI) changeOrder(ctx context.Context, in *editInput, action string, e operators.Event,
	isFinal func(*orderrow.State) bool) (*route.RawResponse, error) {
	key := tenancy.Of(ctx, a.Stages).Qualify(in.Order) // a brand changes only the orders that it has placed
	readOrder := func() (*route.RawResponse, error) {
		return awaitAnswer(ctx, a, "order", key, &order.Question{Explained: true}, isFinal)
	}
	if _, err := readOrder(); err != nil {
		return nil, err
	}
	e, err := checkCommand(ctx, a.Intake, in.Headers, e)
	if err != nil {
		return nil, err
	}
	return submitAndRead(ctx, a.Cluster, action+" of order "+key, e, readOrder)
}

func isAtRest(s *orderrow.State) bool { return s.State == orderrow.Decided && s.Parked == 0 }

// placeReservation responds with the reservation once it is decided. Its number makes asking again safe.
func (a *changeAPI) placeReservation(ctx context.Context, in *backend.EventBody) (*route.RawResponse, error) {
	e, placed, err := decodeCommand[event.ReservationPlaced](a.Intake, in.RawBody, in.Headers, "reservation.placed")
	if err != nil {
		return nil, err
	}
	if e, err = checkCommand(ctx, a.Intake, in.Headers, e); err != nil {
		return nil, err
	}
	return submitAndRead(ctx, a.Cluster, "reservation "+placed.Reservation, e, func() (*route.RawResponse, error) {
		return awaitAnswer(ctx, a, "reservation", order.ReservationPrefix+placed.Reservation, &order.ReservationQuestion{},
			func(s *order.ReservationState) bool { return s.State != order.Deciding })
	})
}

// awaitAnswer asks the allocation stage until its answer is final.
func awaitAnswer[A any, P interface {
	*A
	state.Visitable
}](ctx context.Context, a *changeAPI, query, key string, question state.Visitable, isFinal func(P) bool) (*route.RawResponse, error) {
	if err := backend.CheckKey(query, key); err != nil {
		return nil, err
	}
	what := query + " " + strings.TrimPrefix(key, query+"/")
	for {
		answer, index, err := backend.Query[A](ctx, a.Stages, "allocation", query, key, question, connectors.Linearizable)
		if err != nil || isFinal(answer) {
			return a.Answers.Reveal(ctx, what, P(answer), index, err)
		}
		if !wait.Sleep(ctx, 2*time.Millisecond) {
			return nil, problem.Of(what+" is still being decided", connectors.ErrUnavailable)
		}
	}
}

// describeOrderBody returns the schema of an order whose number may be left out.
func describeOrderBody(schemas *route.Schemas, plan *topology.Plan) *huma.Schema {
	return describeBody(schemas, plan, "order.placed", "OrderBody", "order")
}

// describeBody returns the schema of an event of which the route can fill in some members.
func describeBody(schemas *route.Schemas, plan *topology.Plan, eventType, schemaName string, optional ...string) *huma.Schema {
	in := plan.Input(eventType)
	if in == nil || contract.RequestSchema(in) == nil {
		return route.AnyObject()
	}
	body := contract.RequestSchema(in)
	body.Required = slices.DeleteFunc(body.Required, func(name string) bool { return slices.Contains(optional, name) })
	return schemas.RegisterSchema(schemaName, body)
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
