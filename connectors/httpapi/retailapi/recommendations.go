package retailapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
)

func addRecommendationRoutes(r *route.Router, parts backend.Parts) {
	if !hasActions(parts.Plan) {
		return
	}
	a := newCustomerAPI(parts)
	route.Add(r, route.Route{Pattern: "GET /v1/customers/{type}/{value}/recommendations", Rule: access.Allow(access.ScopeNone, access.RoleCustomers),
		ID: "get-recommendations", Summary: "Recommend in-stock items for a customer, each with a reason; " +
			"the request does not count as an offer",
		Response: r.Schemas.RegisterSchema("Recommendations", r.Schemas.DescribeOutput(&Recommendations{}))}, a.getRecommendations)
}

// Recommendations are the best items for a customer at a place.
type Recommendations struct {
	Customer string                  `v:"customer"`
	Location string                  `v:"location"`  // empty: any place
	OptedOut bool                    `v:"opted_out"` // whether the customer has opted out of profiling or automated decisions, so the items are the shop's bestsellers
	Items    []action.Recommendation `v:"items"`     // best first
	Asked    int64                   `v:"asked"`     // candidates that were asked for their stock, at most 50
	Policy   event.PolicyRef         `v:"policy"`

	CategoriesLeftOut bool `v:"categories_left_out" rare:"true"` // the shop's bestsellers are those of only its first 512 categories
}

type recommendationsInput struct {
	route.ReadInput
	Type       string `path:"type" doc:"identifier type, such as phone or loyalty; use customer to look up a customer id"`
	Value      string `path:"value" doc:"the identifier in plain text; the node stores only its pseudonym"`
	Location   string `query:"location" doc:"where the items must be in stock; default: the store that the customer is in, or else any location"`
	Limit      int    `query:"limit" default:"10" minimum:"1" maximum:"50" doc:"maximum number of items"`
	OnlyNew    bool   `query:"only_new" doc:"omit items that the customer has bought, viewed or been offered"`
	IgnoreRest bool   `query:"ignore_rest" doc:"ignore the cooldown: include items that were recently bought or offered"`
}

func (a *customerAPI) getRecommendations(ctx context.Context, in *recommendationsInput) (*route.RawResponse, error) {
	if in.Location != "" {
		if err := backend.CheckKey("location", in.Location); err != nil {
			return nil, err
		}
	}
	p, err := a.people.findPerson(ctx, in.Type, in.Value, profileOnly, in.Consistency)
	if err != nil {
		return nil, err
	}
	if err := a.Audit.RecordCustomers(ctx, p.Profile.Customer); err != nil {
		return nil, err
	}
	q := &action.ShortlistQuestion{Profile: p.Profile, Location: in.Location, OnlyNew: in.OnlyNew, IgnoreRest: in.IgnoreRest}
	if q.Location == "" && p.Profile.Presence != nil {
		q.Location = p.Profile.Presence.Location
	}
	list, err := findShortlist(ctx, a.Stages, q, in.Consistency)
	if err != nil {
		return nil, err
	}
	answer := &Recommendations{Customer: p.Profile.Customer, Location: q.Location, OptedOut: list.OptedOut, Policy: list.Policy,
		CategoriesLeftOut: list.CategoriesLeftOut}
	answer.Items, answer.Asked, err = list.PickInStock(in.Limit, func(want *event.StockRequested) (*event.StockFound, error) {
		found, _, err := backend.Query[event.StockFound](ctx, a.Stages, "inventory", "near", want.SKU, want, in.Consistency)
		return found, err
	})
	if err == nil && in.Location != "" && !list.LocationKnown && len(answer.Items) == 0 { // a place can have stock without being described
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound,
			"location "+in.Location+" is missing from master data, and has none of the recommended items in stock")
	}
	return route.EncodeAnswer("recommendations", answer, p.index, err)
}

// findShortlist follows aliases, because a merge may have come after the profile was read.
func findShortlist(ctx context.Context, stages *backend.Stages, q *action.ShortlistQuestion, consistency connectors.Consistency) (*action.Shortlist, error) {
	customer := q.Profile.Customer
	for range maxAliases {
		list, _, err := backend.Query[action.Shortlist](ctx, stages, "action", "shortlist", customer, q, consistency)
		if err != nil {
			return nil, problem.Of("recommendations for "+customer, err)
		}
		if list.SurvivorID == "" {
			return list, nil
		}
		customer = list.SurvivorID
	}
	return nil, problem.New(http.StatusServiceUnavailable, problem.CodeUnavailable,
		"the customer is being merged; retry the request")
}
