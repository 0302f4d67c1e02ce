package retailapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/service"
)

// ServiceContact describes a contact without its customer.
type ServiceContact struct {
	Contact string `json:"contact"`
	Source  string `json:"source,omitempty" doc:"source of the contact's event, if the contact has no case"`
	// How far the contact has been handled.
	State   string    `json:"state" enum:"waiting,robot,assigned,resolved,unresolved"`
	Agent   string    `json:"agent,omitempty" doc:"the assigned agent, or the last agent if the contact has ended"`
	Heard   time.Time `json:"heard,omitzero" doc:"time of the contact's latest event"`
	Expires time.Time `json:"expires,omitzero" doc:"when the contact expires; absent once it has ended"`
	Kind    string    `json:"kind,omitempty"` // the kind of request
	Medium  string    `json:"medium,omitempty"`
	Skill   string    `json:"skill,omitempty"`
	Order   string    `json:"order,omitempty"`
	SKU     string    `json:"sku,omitempty"`
}

// ContactCard is what an agent needs to serve a contact.
type ContactCard struct {
	ServiceContact
	OtherSources []string         `json:"other_sources,omitempty" nullable:"false" doc:"sources of other contacts with the same id"`
	Customer     *ContactCustomer `json:"customer,omitempty" doc:"absent if the contact is anonymous or has ended"`
	Alerts       []ContactAlert   `json:"alerts" nullable:"false" doc:"alerts that action rules have sent to the agent about this contact"`
	AlertsError  string           `json:"alerts_error,omitempty" doc:"why alerts could not be read; the rest of the response is complete"`
	// Whether the contact's order can be opened; absent if the contact has no order. `unverified`: the order is unknown,
	// or is not known to be this customer's. `unavailable`: that can't be checked now.
	OrderAccess string `json:"order_access,omitempty" enum:"granted,unverified,unavailable"`
}

// ContactCustomer is what an agent may know of a customer.
type ContactCustomer struct {
	Customer  string        `json:"customer" doc:"the customer's id"`
	Tier      string        `json:"tier,omitempty"`
	Purchases int64         `json:"purchases"` // the number of days with a purchase
	Cases     []string      `json:"cases" nullable:"false" doc:"the customer's open cases"`
	Orders    []ContactFact `json:"orders" nullable:"false" doc:"the 5 newest orders and receipts among the customer's last 100 profile events"`
	Timeline  []ContactFact `json:"timeline" nullable:"false" doc:"the customer's last 20 profile events, the newest first"`
}

// ContactFact is something that a customer has done.
type ContactFact struct {
	Kind     string        `json:"kind"` // what the customer did
	Time     time.Time     `json:"time"` // when it happened
	Channel  string        `json:"channel,omitempty"`
	Location string        `json:"location,omitempty"`
	Order    string        `json:"order,omitempty"`
	Receipt  string        `json:"receipt,omitempty"`
	Case     string        `json:"case,omitempty"`
	Reason   string        `json:"reason,omitempty"` // detail that depends on the event type, such as the kind of a service request or feedback, or a consent's purpose
	Amount   string        `json:"amount,omitempty"` // the value of the goods
	Currency string        `json:"currency,omitempty"`
	Goods    []ContactGood `json:"goods" nullable:"false"` // the products involved
}

// ContactGood is a product that a fact is about.
type ContactGood struct {
	SKU string `json:"sku"`
}

// What an agent can take in during a call.
const (
	shownOrders = 5
	shownFacts  = 20
)

func (a *serviceAPI) getContact(ctx context.Context, in *ContactInput) (*route.Response[ContactCard], error) {
	served, err := a.requireServedContact(ctx, *in)
	if err != nil {
		return nil, err
	}
	card := ContactCard{ServiceContact: describeContact(served.name, &served.ContactView), Alerts: []ContactAlert{}}
	for _, other := range served.namesakes {
		if other.Source != "" && mayActFor(access.CallerOf(ctx), other.Agent) {
			card.OtherSources = append(card.OtherSources, other.Source)
		}
	}
	person, err := a.findCustomer(ctx, served)
	if err != nil {
		return nil, err
	}
	if a.hasOrders && served.Order != "" {
		card.OrderAccess = a.describeOrderAccess(ctx, served, person)
	}
	if person != nil {
		if err := a.Audit.RecordCustomers(ctx, person.Profile.Customer); err != nil {
			return nil, err
		}
		card.Customer = describeContactCustomer(person.View)
		// Alerts come from the index of lists, which may be off or being rebuilt while a customer is on the line.
		if alerts, err := a.listAlerts(ctx, served, person.View); err != nil {
			card.AlertsError = problem.Of("alerts", err).Detail
		} else {
			card.Alerts = alerts
		}
	}
	return &route.Response[ContactCard]{Index: served.index, Body: card}, nil
}

// findCustomer returns nil for a contact that is nobody's.
func (a *serviceAPI) findCustomer(ctx context.Context, served *servedContact) (*person, error) {
	if served.Identifier == "" {
		return nil, nil
	}
	found, err := a.homes.findByKey(ctx, served.Identifier, profileOnly, connectors.Linearizable)
	if p, isProblem := errors.AsType[*problem.Problem](err); isProblem && p.Status == http.StatusNotFound {
		return nil, nil
	}
	if err != nil { // the cause would show a part of a pseudonym
		return nil, problemOfUnreadCustomer()
	}
	return found, nil
}

func problemOfUnreadCustomer() *problem.Problem {
	return problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable,
		"the contact's customer can't be read now; retry the request")
}

func describeContact(name string, v *service.ContactView) ServiceContact {
	return ServiceContact{Contact: name, Source: v.Source, State: v.State, Agent: v.Agent,
		Heard: route.WallTime(v.Heard), Expires: route.WallTime(v.Expires),
		Kind: v.Kind, Medium: v.Medium, Skill: v.Skill, Order: v.Order, SKU: v.SKU}
}

func describeContactCustomer(person *customer.View) *ContactCustomer {
	p := &person.Profile
	shown := &ContactCustomer{Customer: p.Customer, Tier: p.Value.Tier, Purchases: p.Purchases,
		Cases: append([]string{}, p.Cases...), Orders: []ContactFact{}, Timeline: []ContactFact{}}
	for i := range person.Timeline {
		f := &person.Timeline[i]
		if i < shownFacts {
			shown.Timeline = append(shown.Timeline, describeFact(f))
		}
		isPurchase := f.Kind == "order.placed" || f.Kind == "sale.completed"
		if isPurchase && len(shown.Orders) < shownOrders {
			shown.Orders = append(shown.Orders, describeFact(f))
		}
	}
	return shown
}

func describeFact(f *event.Fact) ContactFact {
	shown := ContactFact{Kind: f.Kind, Time: route.WallTime(f.Time), Channel: f.Channel, Location: f.Location,
		Order: f.Order, Receipt: f.Receipt, Case: f.Case, Reason: f.Reason, Goods: []ContactGood{}}
	if f.Amount != 0 {
		shown.Amount, shown.Currency = f.Amount.String(), f.Currency
	}
	for item := range f.Goods {
		if item.SKU != "" {
			shown.Goods = append(shown.Goods, ContactGood{SKU: item.SKU})
		}
	}
	return shown
}
