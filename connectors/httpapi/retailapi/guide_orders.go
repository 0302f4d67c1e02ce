package retailapi

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/state"
)

type guideOrdersInput struct {
	WorkInput
	Prefix string `query:"prefix" doc:"only orders whose number has this prefix, ignoring case"`
}

// GuideOrders are the most urgent of a store's open orders.
type GuideOrders struct {
	Items     []GuideOrder `json:"items" nullable:"false"` // the orders
	Total     int          `json:"total" doc:"number of orders that were ranked"`
	IsPartial bool         `json:"partial" doc:"true if the store has too many orders to rank, so older orders that are not at risk are omitted; use prefix to find them"`
}

// GuideOrder is a store's part of an order.
type GuideOrder struct {
	Order    string      `json:"order"`
	Placed   time.Time   `json:"placed"` // when the order was placed
	IsPickup bool        `json:"pickup" doc:"true if the customer collects the order at this store; false if the order is shipped"`
	State    string      `json:"state" enum:"new,picking,ready,awaited,sent_to_store,held" doc:"awaited: another location has yet to send some of a pickup's goods"`
	Step     string      `json:"step,omitempty" doc:"the step that is due next: accept, ship, ready or collect"`
	Due      time.Time   `json:"due,omitzero" doc:"the next deadline, or else the order's promise"`
	Lines    []GuideLine `json:"lines" nullable:"false" doc:"the units that are reserved here"`
}

// GuideLine is what a store holds for a line of an order.
type GuideLine struct {
	Line     int64  `json:"line"`
	SKU      string `json:"sku"`
	Quantity int64  `json:"quantity"`
	Decimals int64  `json:"decimals,omitempty" doc:"3 if the quantity is in thousandths"`
}

// The states of a [GuideOrder] that are no change of an order.
const (
	stateNew     = "new"
	stateAwaited = "awaited"
)

// rankedOrders bounds the orders that are read for one answer, since no index has their deadlines.
const rankedOrders = 200

func (a *guideAPI) listOrders(ctx context.Context, in *guideOrdersInput) (*route.Response[GuideOrders], error) {
	store, err := chooseStore(access.CallerOf(ctx), in.Location)
	if err != nil {
		return nil, err
	}
	numbers, page, err := a.findCandidates(ctx, store, in)
	if err != nil {
		return nil, err
	}
	orders, err := backend.ReadFound(ctx, numbers, func(ctx context.Context, number string) (*GuideOrder, error) {
		s, _, err := backend.Query[orderrow.State](ctx, a.Stages, "allocation", "order", number, &order.Question{}, in.Consistency)
		if errors.Is(err, connectors.ErrNotFound) { // it has just expired
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		return describeGuideOrder(s, store), nil
	})
	if err != nil {
		return nil, problem.Of("orders", err)
	}
	slices.SortFunc(orders, compareOrders)
	body := GuideOrders{Items: keepFirst(orders, in.Limit), Total: len(orders), IsPartial: page.Next != ""}
	return &route.Response[GuideOrders]{Index: page.Positions[0].Index, Body: body}, nil
}

// findCandidates returns the numbers of a store's newest open orders, and their page. If there are more, it adds
// those at risk: a list begins with the newest, but the oldest are the most urgent.
func (a *guideAPI) findCandidates(ctx context.Context, store string, in *guideOrdersInput) (numbers []string, page connectors.Page, err error) {
	q := connectors.PageQuestion{List: "orders", Prefix: in.Prefix, Limit: rankedOrders, Consistency: in.Consistency,
		Filters: map[string][]string{operators.FilterLocation: {store}, "state": {"reserved"}}}
	page, err = a.Stages.ReadPage(ctx, q)
	if err != nil {
		return nil, page, err
	}
	items := page.Items
	if page.Next != "" {
		q.Filters["at_risk"] = []string{operators.FilterOn}
		atRisk, err := a.Stages.ReadPage(ctx, q)
		if err != nil {
			return nil, page, err
		}
		items = slices.Concat(items, atRisk.Items)
	}
	for _, item := range items {
		if o, isOrder := item.(*order.OrderItem); isOrder && slices.Contains(o.ServedBy, store) {
			numbers = append(numbers, o.Order)
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), page, nil
}

// describeGuideOrder returns nil if the store has nothing to do for an order. It says nothing of other places.
func describeGuideOrder(s *orderrow.State, store string) *GuideOrder {
	o := &GuideOrder{Order: s.Order, Placed: route.WallTime(s.Placed), IsPickup: s.Pickup != nil && s.Pickup.Location == store, Lines: []GuideLine{}}
	isHeldElsewhere := false
	for _, l := range s.Lines {
		line := GuideLine{Line: l.Line, SKU: l.SKU, Decimals: l.Decimals}
		for _, p := range l.Parts {
			if p.Location != store {
				isHeldElsewhere = true
				continue
			}
			line.Quantity += p.Quantity
		}
		if line.Quantity > 0 {
			o.Lines = append(o.Lines, line)
		}
	}
	if len(o.Lines) == 0 {
		return nil
	}
	switch {
	case s.Hold != nil:
		o.State = event.ChangeHeld
	case o.IsPickup && isHeldElsewhere:
		o.State = stateAwaited
	case o.IsPickup && s.Pickup.State == "reserved":
		o.State = stateNew
	case o.IsPickup && slices.Contains([]string{event.ChangePicking, event.ChangeReady, event.ChangeSentToStore}, s.Pickup.State):
		o.State = s.Pickup.State
	default:
		o.State = findProgress(s.History, store)
	}
	o.Step, o.Due = findDeadline(s, store, o.State)
	return o
}

// findProgress returns what a store has last reported of an order.
func findProgress(history []event.OrderChanged, store string) string {
	for _, change := range slices.Backward(history) {
		if change.Location == store && (change.Change == event.ChangePicking || change.Change == event.ChangeReady) {
			return change.Change
		}
	}
	return stateNew
}

// findDeadline returns a store's next deadline. Where deadlines are off, the order's own dates take its place.
func findDeadline(s *orderrow.State, store, progress string) (step string, due time.Time) {
	var first state.Time
	for _, d := range s.Deadlines {
		if d.Location == store && (first == 0 || d.Due < first) {
			step, first = d.Step, d.Due
		}
	}
	if first == 0 && progress == event.ChangeReady && s.Pickup != nil && s.Pickup.CollectBy != 0 {
		return "collect", route.WallTime(s.Pickup.CollectBy)
	}
	return step, route.WallTime(cmp.Or(first, s.PromisedBy))
}

// compareOrders puts the earliest deadline first, and orders without one last.
func compareOrders(a, b GuideOrder) int {
	switch {
	case a.Due.IsZero() && !b.Due.IsZero():
		return 1
	case b.Due.IsZero() && !a.Due.IsZero():
		return -1
	}
	return cmp.Or(a.Due.Compare(b.Due), a.Placed.Compare(b.Placed), cmp.Compare(a.Order, b.Order))
}
