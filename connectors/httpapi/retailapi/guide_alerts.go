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
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// GuideAlerts are the most urgent alerts of a store.
type GuideAlerts struct {
	Items []GuideAlert `json:"items" nullable:"false"` // the alerts
	Total int          `json:"total" doc:"number of alerts that were ranked"`
}

// GuideAlert has the fields from which a client makes an alert's sentence.
type GuideAlert struct {
	ID    string    `json:"id"`   // the alert's id
	Time  time.Time `json:"time"` // when the alert was raised
	State string    `json:"state" enum:"open,acknowledged" doc:"an alert about a customer is listed until it has an outcome"`
	About string    `json:"about" enum:"customer,stock,store"` // what the alert is about
	Kind  string    `json:"kind" doc:"the kind of stock alert, or the action of a customer alert"`
	Staff string    `json:"staff,omitempty" doc:"the employee who handled the alert, or else the last employee notified"`

	Customer  string       `json:"customer,omitempty" doc:"present only while the token may open the customer's card; otherwise all customer details are omitted"`
	SKU       string       `json:"sku,omitempty"`
	IsHere    bool         `json:"in_stock,omitempty" doc:"for a customer alert: whether the SKU was available to promise in the store"`
	Elsewhere []GuidePlace `json:"elsewhere,omitempty" nullable:"false" doc:"some other locations where the SKU was available to promise"`
	Document  string       `json:"document,omitempty" doc:"the document of a stock alert; for a missed deadline, the order"`
	Zone      string       `json:"zone,omitempty" doc:"for an RFID alert: the zone to search"`
	Home      string       `json:"home,omitempty" doc:"for misplaced goods: the zone where they belong"`

	Passed time.Time `json:"passed,omitzero" doc:"for unsold goods whose alert waited for late sales: when they passed the exit"`
}

const (
	// rankedAlerts bounds the alerts of each of the two lists that are ranked. A list begins with the newest.
	rankedAlerts = 200
	// outcomeWithin is how long an alert about a customer waits for its outcome: a shift.
	outcomeWithin = 12 * state.Hour
)

// urgentKinds are the stock alerts for which somebody waits, the most urgent first.
var urgentKinds = []string{event.AlertUnsoldExit, event.AlertAcceptOverdue, event.AlertReadyOverdue, event.AlertShipOverdue,
	event.AlertTillsOffline, event.AlertOutOfStock, event.AlertCollectOverdue, event.AlertDeliveryMismatch,
	event.AlertCountIncomplete, event.AlertMisplaced, event.AlertDiscrepancy}

func (a *guideAPI) listAlerts(ctx context.Context, in *WorkInput) (*route.Response[GuideAlerts], error) {
	c := access.CallerOf(ctx)
	store, err := chooseStore(c, in.Location)
	if err != nil {
		return nil, err
	}
	waiting, index, err := a.listWaiting(ctx, store, in.Consistency)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(waiting, func(x, y *action.AlertItem) int {
		return cmp.Or(cmp.Compare(rankAlert(x, c.Staff), rankAlert(y, c.Staff)), cmp.Compare(y.Time, x.Time), cmp.Compare(x.ID, y.ID))
	})
	alerts, err := backend.ReadFound(ctx, keepFirst(waiting, in.Limit), func(ctx context.Context, item *action.AlertItem) (*GuideAlert, error) {
		return a.describeAlert(ctx, item, in.Consistency)
	})
	if err != nil {
		return nil, problem.Of("alerts", err)
	}
	if err := a.Audit.RecordCustomers(ctx, route.MapBodies(alerts, func(x GuideAlert) string { return x.Customer })...); err != nil {
		return nil, err
	}
	return &route.Response[GuideAlerts]{Index: index, Body: GuideAlerts{Items: alerts, Total: len(waiting)}}, nil
}

// listWaiting reads the alerts about customers by themselves, so that a flood of others can't hide one.
func (a *guideAPI) listWaiting(ctx context.Context, store string, consistency connectors.Consistency) (items []*action.AlertItem, index uint64, err error) {
	for _, q := range []connectors.PageQuestion{
		{Filters: map[string][]string{"about": {action.AboutStock, action.AboutStore}, "state": {action.StateOpen}}},
		{Filters: map[string][]string{"about": {action.AboutCustomer}, "state": {action.StateOpen, action.StateAcknowledged}},
			From: state.TimeOf(time.Now()) - outcomeWithin},
	} {
		q.List, q.Limit, q.Consistency, q.Filters[operators.FilterLocation] = "alerts", rankedAlerts, consistency, []string{store}
		page, err := a.Stages.ReadPage(ctx, q)
		if err != nil {
			return nil, 0, err
		}
		index = cmp.Or(index, page.Positions[0].Index)
		for _, item := range page.Items {
			if alert, isAlert := item.(*action.AlertItem); isAlert {
				items = append(items, alert)
			}
		}
	}
	return items, index, nil
}

// rankAlert puts first the customers who are this guide's to serve, since they leave within minutes, then those whom nobody
// has taken on, then goods and orders. What a colleague is taking care of comes last.
func rankAlert(item *action.AlertItem, staff string) int {
	const firstOfStock = 2
	switch isMine := item.Staff == staff; {
	case item.About == action.AboutCustomer && isMine:
		return 0
	case item.About == action.AboutCustomer && item.State == action.StateOpen:
		return 1
	case item.About == action.AboutCustomer:
		return firstOfStock + len(urgentKinds) + 1
	case slices.Contains(urgentKinds, item.Kind):
		return firstOfStock + slices.Index(urgentKinds, item.Kind)
	}
	return firstOfStock + len(urgentKinds)
}

func (a *guideAPI) describeAlert(ctx context.Context, item *action.AlertItem, consistency connectors.Consistency) (*GuideAlert, error) {
	shown := &GuideAlert{ID: item.ID, Time: route.WallTime(item.Time), State: item.State, About: item.About, Kind: item.Kind, Staff: item.Staff}
	var served *servedCustomer
	if item.About == action.AboutCustomer {
		var err error
		if served, err = a.findServedCustomer(ctx, typeCustomer, item.Customer, profileOnly); served == nil {
			return shown, err
		}
		shown.Customer = served.Profile.Customer
	}
	answer, _, err := findAlert(ctx, a.Stages, item.ID, consistency)
	if errors.Is(err, connectors.ErrNotFound) { // it has just been forgotten
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	alert, isShipped := answer.(*action.Alert)
	switch {
	case !isShipped:
	case alert.Stock != nil:
		s := alert.Stock
		shown.SKU, shown.Document, shown.Zone, shown.Home = s.SKU, s.Document, s.Zone, s.Home
		if g := s.Gate; g != nil && g.Evidence != nil && g.Evidence.Waited > 0 {
			shown.Passed = route.WallTime(g.Evidence.Time)
		}
		shown.Elsewhere = listPlaces(route.MapBodies(s.Places, func(p event.StockThere) event.StockNear { return event.StockNear{Location: p.Location} }))
	case served != nil && (alert.Purpose == event.PurposeService || served.allowsAdviceOn(alert.Offer.Facts.SKU)): // they may have withdrawn their consent since
		facts := &alert.Offer.Facts
		shown.SKU, shown.IsHere, shown.Elsewhere = facts.SKU, facts.StockHere > 0, listPlaces(facts.Elsewhere)
	}
	return shown, nil
}
