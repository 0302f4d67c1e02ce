package retailapi

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
)

// orderAPI places orders, and answers a repeated one as it did the first.
type orderAPI struct {
	cluster   connectors.Cluster
	intake    *backend.Intake
	stages    *backend.Stages
	answers   *backend.Answers
	decisions *decisionAPI
	keys      *keyClaims
}

func addOrderRoutes(r *route.Router, parts backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/orders/{order}", Rule: access.Allow(access.ScopeOwn, access.RoleOrders)})
	r.AllowLookup(route.Lookup{Path: "/v1/totals/{currency}", Rule: access.Allow(access.ScopeNone, access.RoleOrders)})
	r.AllowList("orders", access.Allow(access.ScopeOwn, access.RoleOrders))
	r.AllowList("sales", access.Allow(access.ScopeOwn, access.RoleOrders))
	q := findShipped(parts.Plan, "allocation", "decision")
	if q == nil {
		return
	}
	a := &orderAPI{cluster: parts.Cluster, intake: parts.Intake, stages: parts.Stages, answers: parts.Answers,
		decisions: &decisionAPI{stages: parts.Stages, answers: parts.Answers},
		keys:      &keyClaims{plan: parts.Plan, cluster: parts.Cluster}}
	route.Add(r, route.Route{Pattern: "POST /v1/orders", Rule: access.Allow(access.ScopeOwn, access.RoleOrders),
		ID: "place-order", Summary: "Place an order and get its decision",
		Request: r.Schemas.DescribeEvent("order.placed"), Response: r.Schemas.DescribeAnswer(q, "Decision")}, a.placeOrder)
}

// placeOrder responds with the decision once it is replicated. Repeating an order with the same
// content, under any key, returns the same decision.
func (a *orderAPI) placeOrder(ctx context.Context, in *orderBody) (*route.RawResponse, error) {
	if in.Key == "" || len(in.Key) > maxKeyBytes || !utf8.ValidString(in.Key) || strings.ContainsFunc(in.Key, unicode.IsControl) {
		return nil, problem.New(http.StatusBadRequest, codeKeyMissing,
			"the header Idempotency-Key must have 1 to "+strconv.Itoa(maxKeyBytes)+" bytes of UTF-8 text, so that asking again is safe")
	}
	e, variants, err := a.intake.DecodeEvent(in.RawBody, in.headers, backend.EnvelopeDefaults{ID: in.Key, Type: "order.placed"})
	if err != nil {
		return nil, err
	}
	placed, isOrder := e.Payload.Value.(*event.OrderPlaced)
	if !isOrder || e.Type != "order.placed" {
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeWrongType,
			"the body's type is "+e.Type+"; orders are order.placed, anything else goes to /v1/events")
	}
	if err := a.intake.CheckRights(ctx, append([]operators.Event{e}, variants...)); err != nil {
		return nil, err
	}
	c, err := claimOf(in.Key, &e)
	if err != nil {
		return nil, problem.Of("order", err)
	}
	if err := a.keys.claimKey(ctx, c); err != nil {
		return nil, err
	}
	for _, link := range variants { // one that fails is a dead letter, and no reason to refuse the order
		if _, err := a.cluster.Submit(ctx, link, false); err != nil {
			return nil, problem.OfCommand("place order", err)
		}
	}
	e.ID = in.Key
	reply, err := a.cluster.Submit(ctx, e, true)
	if err != nil {
		return nil, problem.OfCommand("place order", err)
	}
	switch {
	case reply.Outcome == core.OutcomeDuplicate:
		answer, err := a.answerDuplicateOrder(ctx, placed, reply.Decision)
		var p *problem.Problem
		if errors.As(err, &p) && p.Code == codeOrderExists { // a corrected body may reuse the key
			if err := a.keys.releaseKey(ctx, c); err != nil {
				return nil, err
			}
		}
		return answerAfterApply("order", answer, err)
	case reply.Decision != "":
		answer, err := a.decisions.queryDecision(ctx, reply.Decision, connectors.Linearizable)
		return answerAfterApply("order", answer, err)
	}
	if err := a.keys.releaseKey(ctx, c); err != nil { // nothing was applied: a corrected body may reuse the key
		return nil, err
	}
	return nil, problemOfOrder(reply)
}

type orderBody struct {
	Key     string `header:"Idempotency-Key" maxLength:"255" doc:"makes asking again safe: the same key answers the same"`
	RawBody []byte `contentType:"application/json"`
	headers backend.BodyHeaders
}

// Resolve implements huma.Resolver.
func (b *orderBody) Resolve(ctx huma.Context) []error {
	b.headers = backend.ReadBodyHeaders(ctx)
	return nil
}

const maxKeyBytes = 255

// hasSameContent reports whether a placement is of an order that the cluster knows, and not of another with its number.
func hasSameContent(placed *event.OrderPlaced, known *order.State) bool {
	sort := func(lines []event.Line) []event.Line {
		return slices.SortedFunc(slices.Values(lines), func(x, y event.Line) int { return cmp.Compare(x.Line, y.Line) })
	}
	var pickup *event.Pickup
	if p := known.Pickup; p != nil {
		if pickup = new(event.Pickup); !p.Nearest {
			pickup.Location = p.Location
		}
	}
	return placed.Currency == known.Currency && placed.PromisedBy == known.PromisedBy && reflect.DeepEqual(placed.Destination, known.Destination) &&
		known.Origin == event.Origin{Channel: placed.Channel, Location: placed.Location, Staff: placed.Staff} &&
		reflect.DeepEqual(placed.Pickup, pickup) && placed.Service == known.Service && slices.Equal(sort(placed.Lines), sort(order.ListOrdered(known.Lines)))
}

// answerDuplicateOrder answers a duplicate order with its decision if the content is the same, and
// otherwise with a conflict. If decision is empty (the order came under another event id, or is
// still being decided), it waits for the order's first decision.
func (a *orderAPI) answerDuplicateOrder(ctx context.Context, placed *event.OrderPlaced, decision string) (*route.RawResponse, error) {
	key := placed.Order
	if err := backend.CheckKey("order", key); err != nil {
		return nil, err
	}
	for {
		before, _, err := backend.Query[order.State](ctx, a.stages, "allocation", "order", key, &order.Question{Explained: true}, connectors.Linearizable)
		if err != nil {
			return nil, problem.Of("order "+key, err)
		}
		if err := a.answers.CheckOwner(ctx, "order "+key, before); err != nil {
			return nil, err
		}
		if before.Imported != "" && len(before.Decisions) == 0 {
			return nil, problem.New(http.StatusConflict, codeOrderExists, "order "+key+" was imported, so it has no decision; see GET /v1/orders/"+key)
		}
		if !hasSameContent(placed, before) {
			return nil, problem.New(http.StatusConflict, codeOrderExists,
				"order "+key+" was placed before with another content; see GET /v1/orders/"+key)
		}
		if decision == "" && len(before.Decisions) > 0 {
			decision = before.Decisions[0].ID
			if slices.ContainsFunc(before.History, func(e event.OrderChanged) bool { return e.Change == event.ChangeReopened }) { // the first is void
				decision = before.Decisions[len(before.Decisions)-1].ID
			}
		}
		if decision != "" {
			return a.decisions.queryDecision(ctx, decision, connectors.Linearizable)
		}
		select {
		case <-ctx.Done():
			return nil, problem.Of("order "+key+" has no decision to show", connectors.ErrUnavailable)
		case <-time.After(5 * time.Millisecond):
		}
	}
}
