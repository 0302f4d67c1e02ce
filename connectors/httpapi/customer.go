package httpapi

import (
	"context"
	"errors"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// registerCustomers adds the routes for customers, their alerts and their erasure.
func (a *api) registerCustomers() {
	if findShipped(a.cfg.Plan, "customer", "customer") == nil {
		return
	}
	addQueryRoute(a, customersPath+"{type}/{value}", "get-customer", "A person, by any of his identifiers: who he is, what he is worth, what he did, and what is best done now",
		a.schemas.registerSchema("Customer", contract.OutputSchema(&Customer{})), a.getCustomer)
	a.registerErasures()
	if q := findShipped(a.cfg.Plan, "action", "alert"); q != nil {
		addQueryRoute(a, "/v1/alerts/{id}", "get-alert", "An alert with its full explanation", a.schemas.describeAnswer(q, "Alert"), a.getAlert)
		a.registerActions()
		a.registerRecommendations()
	}
}

//go:generate go run anabranch.dev/internal/visitgen .

// Customer is the response of /v1/customers: a person's profile, across all their identifiers.
type Customer struct {
	Customer    string              `v:"customer"`    // customer id
	Aliases     []string            `v:"aliases"`     // ids merged into this one
	Identifiers []string            `v:"identifiers"` // type and the first six digits of the pseudonym
	Value       event.CustomerValue `v:"value"`
	Stages      []event.BrandStage  `v:"stages"`
	Visits      int64               `v:"visits"`
	Purchases   int64               `v:"purchases"` // days with a purchase
	Presence    *event.Presence     `v:"presence"`  // current location, if known
	Interests   []event.Interest    `v:"interests"` // strongest first
	Bought      []event.Interest    `v:"bought"`    // newest first
	Brands      []string            `v:"brands"`    // favourites
	Tastes      []event.Taste       `v:"tastes"`
	Cases       []string            `v:"cases"` // open ones
	Consents    []event.Consent     `v:"consents"`
	Traits      []event.Trait       `v:"traits"`
	Segments    []string            `v:"segments"` // live or not, in the order of the policy
	Media       []string            `v:"media"`    // by which they can be reached
	FirstTouch  *event.Touch        `v:"first_touch"`
	LastTouch   *event.Touch        `v:"last_touch"`
	Timeline    []event.Fact        `v:"timeline"` // newest first
	Next        Actions             `v:"next"`     // next best actions

	Links      []customer.ShownLink `v:"links"` // at most 100: the refused ones, then the newest
	LinksTotal int64                `v:"links_total"`

	PurchaseChance state.Decimal `v:"purchase_chance"` // 0 to 1: of at least one purchase in the next 30 days; 0 before the first purchase
}

type customerInput struct {
	ReadInput
	Type  string `path:"type" doc:"of the identifier, such as phone or loyalty; customer: value is a customer's id"`
	Value string `path:"value" doc:"as the person types it; the node keeps its pseudonym only"`
}

type alertInput struct {
	ReadInput
	ID string `path:"id" doc:"decision id of the alert, of any who was told"`
}

// customersPath is followed by a raw identifier, so no response may quote such a path.
const customersPath = "/v1/customers/"

func (a *api) getCustomer(ctx context.Context, in *customerInput) (*rawResponse, error) {
	p, err := a.findPerson(ctx, in.Type, in.Value, withLinks, in.Consistency)
	if err != nil {
		return nil, err
	}
	revealed := []string{p.Profile.Customer}
	for _, l := range p.Links {
		revealed = append(revealed, l.Other)
	}
	if err := a.auditCustomers(ctx, revealed...); err != nil {
		return nil, err
	}
	next, err := a.rankActions(ctx, &p.Profile, defaultTrigger(&p.Profile), in.Consistency)
	if err != nil {
		return nil, err
	}
	k := &p.Profile
	return encodeAnswer("answer", &Customer{
		Customer: k.Customer, Aliases: p.Aliases, Identifiers: p.Identifiers, Value: k.Value, Stages: k.Stages, Visits: k.Visits,
		Purchases: k.Purchases, Presence: k.Presence, Interests: k.Interests, Bought: k.Bought, Brands: k.Brands, Tastes: k.Tastes,
		Cases: k.Cases, Consents: k.Consents, Traits: k.Traits, Media: k.Media, FirstTouch: k.FirstTouch, LastTouch: k.LastTouch,
		Segments: p.Segments, Timeline: p.Timeline, Next: *next, Links: p.Links, LinksTotal: p.LinksTotal, PurchaseChance: p.PurchaseChance,
	}, p.index, nil)
}

func (a *api) getAlert(ctx context.Context, in *alertInput) (*rawResponse, error) {
	answer, index, err := a.findAlert(ctx, in.ID, in.Consistency)
	if alert, ok := answer.(*action.Alert); err == nil && ok && alert.Stock == nil && alert.Execution == nil {
		err = callerOf(ctx).requireRole("an alert about a customer", RoleCustomers)
	}
	return a.revealAnswer(ctx, "alert "+in.ID, answer, index, err)
}

// findAlert finds the customer that an alert was about, and queries the alert there. A stock alert is
// kept under its own id.
func (a *api) findAlert(ctx context.Context, id string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	stage, key, err := a.cfg.Cluster.FindDecision(ctx, id)
	if errors.Is(err, connectors.ErrNotFound) && a.cfg.Plan.Query("alert", "stock") != nil && checkKey("alert", id) == nil {
		return a.askStage(ctx, "alert", "stock", id, &action.AlertQuestion{}, consistency)
	}
	if err != nil {
		return nil, 0, err
	}
	if a.cfg.Plan.Query(stage, "alert") == nil {
		return nil, 0, newProblem(http.StatusNotFound, codeNotFound, id+" is no alert: see /v1/decisions/"+id)
	}
	answer, index, err := a.askByID(ctx, stage, "alert", key, id, consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		err = connectors.ErrNotFound // without the key, which is a customer's id
	}
	return answer, index, err
}
