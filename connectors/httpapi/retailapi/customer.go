package retailapi

import (
	"context"
	"strings"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/customer/calibration"
	"anabranch.dev/operators/customer/holdout"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// customerAPI shows a person's profile, next best actions and recommendations.
type customerAPI struct {
	backend.Parts
	people *personFinder
}

func newCustomerAPI(parts backend.Parts) *customerAPI {
	return &customerAPI{Parts: parts, people: newPersonFinder(parts.Stages, parts.Intake)}
}

// addCustomerRoutes adds the routes for customers and their erasure.
func addCustomerRoutes(r *route.Router, parts backend.Parts) {
	rule := access.Allow(access.ScopeNone, access.RoleCustomers).ForBrands(access.ScopeOwn)
	r.AllowList("customers", rule)
	if findShipped(parts.Plan, "customer", "customer") == nil {
		return
	}
	a := newCustomerAPI(parts)
	route.Add(r, route.Route{Pattern: "GET /v1/customers/{type}/{value}", Rule: rule,
		ID: "get-customer", Summary: "Get a customer by any identifier: identity, customer value, " +
			"activity and next best actions",
		Response: r.Schemas.RegisterSchema("Customer", r.Schemas.DescribeOutput(&Customer{}))}, a.getCustomer)
	a.addErasurePreview(r)
	clusterapi.AddErasureRoutes(r, parts.Cluster)
}

//go:generate go run anabranch.dev/internal/visitgen .

// Customer is the response of /v1/customers: a person's profile, across all their identifiers.
type Customer struct {
	Customer    string              `v:"customer"`    // customer id
	Aliases     []string            `v:"aliases"`     // ids merged into this one
	Identifiers []string            `v:"identifiers"` // type and the first six digits of the pseudonym
	Value       event.CustomerValue `v:"value"`       // the customer's value, tier and lifecycle phase
	Stages      []event.BrandStage  `v:"stages"`      // the lifecycle phase with each brand
	Visits      int64               `v:"visits"`      // the number of store visits
	Purchases   int64               `v:"purchases"`   // days with a purchase
	Presence    *event.Presence     `v:"presence"`    // current location, if known
	Interests   []event.Interest    `v:"interests"`   // strongest first
	Bought      []event.Interest    `v:"bought"`      // newest first
	Brands      []string            `v:"brands"`      // favourites
	Tastes      []event.Taste       `v:"tastes"`      // the customer's preferences
	Cases       []string            `v:"cases"`       // open ones
	Consents    []event.Consent     `v:"consents"`    // the customer's consents
	Traits      []event.Trait       `v:"traits"`      // the customer's traits
	Segments    []string            `v:"segments"`    // live or not, in the order of the policy
	Media       []string            `v:"media"`       // by which they can be reached
	FirstTouch  *event.Touch        `v:"first_touch"` // the customer's first interaction, in any channel
	LastTouch   *event.Touch        `v:"last_touch"`  // the customer's latest interaction, in any channel
	Timeline    []event.Fact        `v:"timeline"`    // newest first
	Next        Actions             `v:"next"`        // next best actions

	Links      []customer.ShownLink `v:"links"`       // at most 100: the refused ones, then the newest
	LinksTotal int64                `v:"links_total"` // the number of links, including those that are not listed

	PurchaseChance state.Decimal `v:"purchase_chance"` // 0 to 1: of at least one purchase in the next 30 days; 0 before the first purchase

	// What `purchase_chance` was corrected by, or null if it is the model's own.
	Calibration   *calibration.ChanceCalibration `v:"chance_calibration"`
	HeldOut       []string                       `v:"held_out" rare:"true"`        // the hold-outs that keep marketing from them
	HoldOutTotals []holdout.Total                `v:"hold_out_totals" rare:"true"` // what they have bought during hold-outs, in either arm

	// The time zone that the customer's clicks report, or that of a store in which the customer is or has been since.
	Timezone string `v:"timezone" rare:"true"`
}

type customerInput struct {
	route.ReadInput
	Type  string `path:"type" doc:"identifier type, such as phone or loyalty; use customer to look up a customer id"`
	Value string `path:"value" doc:"the identifier in plain text; the node stores only its pseudonym"`
	Brand string `query:"brand" doc:"return only the customer's activity with this brand, under the brand's own customer id; a token that is limited to brands defaults to its first brand"`
}

func (a *customerAPI) getCustomer(ctx context.Context, in *customerInput) (*route.RawResponse, error) {
	if in.Brand != "" || access.CallerOf(ctx).IsTenant() {
		return a.getBrandCustomer(ctx, in)
	}
	name := in.Value
	if strings.EqualFold(in.Type, typeCustomer) && isBrandID(name) { // the retailer may ask whom a brand means
		var err error
		if name, err = a.people.homes.resolveBrandID(ctx, name, nil, in.Consistency); err != nil {
			return nil, err
		}
	}
	p, err := a.people.findPerson(ctx, in.Type, name, withLinks, in.Consistency)
	if err != nil {
		return nil, err
	}
	revealed := []string{p.Profile.Customer}
	for _, l := range p.Links {
		revealed = append(revealed, l.Other)
	}
	if err := a.Audit.RecordCustomers(ctx, revealed...); err != nil {
		return nil, err
	}
	next, err := a.rankActions(ctx, &p.Profile, p.Timeline, defaultTrigger(&p.Profile), in.Consistency)
	if err != nil {
		return nil, err
	}
	k := &p.Profile
	return route.EncodeAnswer("answer", &Customer{
		Customer: k.Customer, Aliases: p.Aliases, Identifiers: p.Identifiers, Value: k.Value, Stages: k.Stages, Visits: k.Visits,
		Purchases: k.Purchases, Presence: k.Presence, Interests: k.Interests, Bought: k.Bought, Brands: k.Brands, Tastes: k.Tastes,
		Cases: k.Cases, Consents: k.Consents, Traits: k.Traits, Media: k.Media, FirstTouch: k.FirstTouch, LastTouch: k.LastTouch,
		Segments: p.Segments, Timeline: p.Timeline, Next: *next, Links: p.Links, LinksTotal: p.LinksTotal, PurchaseChance: p.PurchaseChance,
		Calibration: p.Calibration,
		HeldOut:     p.HeldOut, HoldOutTotals: p.HoldOutTotals, Timezone: k.Timezone,
	}, p.index, nil)
}
