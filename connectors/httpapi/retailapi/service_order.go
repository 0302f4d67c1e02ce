package retailapi

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/orderrow"
)

// An agent opens an order only through an open contact, and the request has no order number. The contact's number is
// what the customer typed, so it proves nothing: the order must also be known to be that customer's.

// The values of [ContactCard.OrderAccess].
const (
	orderGranted     = "granted"
	orderUnverified  = "unverified"
	orderUnavailable = "unavailable"
)

func (a *serviceAPI) getOrder(ctx context.Context, in *ContactInput) (*route.RawResponse, error) {
	served, err := a.requireServedContact(ctx, *in)
	if err != nil {
		return nil, err
	}
	if !served.IsLive || served.Order == "" {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound, "the contact has ended, or is about no order")
	}
	who, err := a.findCustomer(ctx, served)
	if err != nil {
		return nil, err
	}
	isOwn, err := a.isBuyer(ctx, who, served.Order)
	if err != nil {
		return nil, err
	}
	if !isOwn { // one response for both cases, so that nobody can probe for order numbers
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound,
			"the contact's order is unknown, or is not known to belong to the contact's customer")
	}
	s, index, err := a.readPlainOrder(ctx, served.Order)
	if err != nil {
		return nil, problem.Of("order "+served.Order, err)
	}
	if err := a.Audit.RecordCustomers(ctx, who.Profile.Customer); err != nil {
		return nil, err
	}
	return route.EncodeAnswer("order "+served.Order, narrowOrderForAgent(s), index, nil)
}

// describeOrderAccess does not fail, because the agent needs the rest of the card while a customer is on the line.
// The order's own endpoint reports the cause.
func (a *serviceAPI) describeOrderAccess(ctx context.Context, served *servedContact, who *person) string {
	isOwn, err := a.isBuyer(ctx, who, served.Order)
	switch {
	case err != nil:
		return orderUnavailable
	case isOwn:
		return orderGranted
	}
	return orderUnverified
}

// isBuyer reports whether a customer is known to have placed an order. who is nil for an anonymous contact.
func (a *serviceAPI) isBuyer(ctx context.Context, who *person, number string) (bool, error) {
	if who == nil {
		return false, nil
	}
	if err := requireLevel(a.Stages, feature.OrderDesk, "opening a contact's order needs"); err != nil {
		return false, err
	}
	members, _, err := backend.Query[customer.Members](ctx, a.Stages, "customer", "members", who.home,
		&customer.Question{Identifier: who.key}, connectors.Linearizable)
	if err != nil {
		return false, problemOfUnreadCustomer()
	}
	buyer, _, err := backend.Query[order.BuyerAnswer](ctx, a.Stages, "allocation", "buyer", number,
		&order.BuyerQuestion{AnyOf: members.Keys}, connectors.Linearizable)
	switch {
	case errors.Is(err, connectors.ErrNotFound):
		return false, nil
	case err != nil:
		return false, problem.Of("order "+number, err)
	case buyer.Matches || buyer.Differs:
		return buyer.Matches, nil
	}

	// The order has forgotten its buyer, but the customer may remember the order. The time tells it from a later
	// order with the same number.
	s, _, err := a.readPlainOrder(ctx, number)
	if err != nil {
		return false, problem.Of("order "+number, err)
	}
	return slices.ContainsFunc(who.Timeline, func(f event.Fact) bool {
		return f.Kind == "order.placed" && f.Order == number && f.Time == s.Placed
	}), nil
}

// readPlainOrder returns an order without its decisions.
func (a *serviceAPI) readPlainOrder(ctx context.Context, number string) (*orderrow.State, uint64, error) {
	return backend.Query[orderrow.State](ctx, a.Stages, "allocation", "order", number, &order.Question{},
		connectors.Linearizable)
}

// narrowOrderForAgent keeps what answers a customer's questions. It lists what stays, so a new field is hidden.
// Costs are the retailer's own, and the reason for a hold may be a suspicion about the very person who asks.
func narrowOrderForAgent(s *orderrow.State) *orderrow.State {
	part := &orderrow.State{Order: s.Order, State: s.State, Placed: s.Placed, Currency: s.Currency,
		Origin:     event.Origin{Channel: s.Origin.Channel, Location: s.Origin.Location},
		PromisedBy: s.PromisedBy, Backorder: s.Backorder, Reserved: s.Reserved, Lines: s.Lines, Pickup: s.Pickup,
		Service: s.Service, Imported: s.Imported, Deadlines: s.Deadlines, Risks: s.Risks,
		Shipments: s.Shipments, Returns: s.Returns}
	if d := s.Destination; d != nil {
		part.Destination = &event.Destination{Region: d.Region}
	}
	if h := s.Hold; h != nil {
		part.Hold = &orderrow.Hold{Since: h.Since, Until: h.Until}
	}
	for _, change := range s.History {
		part.History = append(part.History, event.OrderChanged{Order: change.Order, Change: change.Change, At: change.At,
			Location: change.Location, Until: change.Until, Lines: change.Lines})
	}
	return part
}
