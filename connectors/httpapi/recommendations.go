package httpapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/contract"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
)

func (a *api) registerRecommendations() {
	addQueryRoute(a, customersPath+"{type}/{value}/recommendations", "get-recommendations",
		"The best items for a customer that are in stock at a place, each with its reason; reading them is no offer",
		a.schemas.registerSchema("Recommendations", contract.OutputSchema(&Recommendations{})), a.getRecommendations)
}

// Recommendations are the best items for a customer at a place.
type Recommendations struct {
	Customer string                  `v:"customer"`
	Location string                  `v:"location"`  // empty: any place
	OptedOut bool                    `v:"opted_out"` // of profiling or automated decisions, so the items are the shop's bestsellers
	Items    []action.Recommendation `v:"items"`     // best first
	Asked    int64                   `v:"asked"`     // candidates that were asked for their stock, at most 50
	Policy   event.PolicyRef         `v:"policy"`
}

type recommendationsInput struct {
	ReadInput
	Type       string `path:"type" doc:"of the identifier, such as phone or loyalty; customer: value is a customer's id"`
	Value      string `path:"value" doc:"as the person types it; the node keeps its pseudonym only"`
	Location   string `query:"location" doc:"where the items must be in stock; default: the store that the customer is in, or else any place"`
	Limit      int    `query:"limit" default:"10" minimum:"1" maximum:"50" doc:"the most items"`
	OnlyNew    bool   `query:"only_new" doc:"leave out what the customer has bought, looked at or been offered"`
	IgnoreRest bool   `query:"ignore_rest" doc:"also list what was recently bought or offered"`
}

func (a *api) getRecommendations(ctx context.Context, in *recommendationsInput) (*rawResponse, error) {
	if in.Location != "" {
		if err := checkKey("location", in.Location); err != nil {
			return nil, err
		}
	}
	p, err := a.findPerson(ctx, in.Type, in.Value, profileOnly, in.Consistency)
	if err != nil {
		return nil, err
	}
	if err := a.auditCustomers(ctx, p.Profile.Customer); err != nil {
		return nil, err
	}
	q := &action.ShortlistQuestion{Profile: p.Profile, Location: in.Location, OnlyNew: in.OnlyNew, IgnoreRest: in.IgnoreRest}
	if q.Location == "" && p.Profile.Presence != nil {
		q.Location = p.Profile.Presence.Location
	}
	list, err := a.findShortlist(ctx, q, in.Consistency)
	if err != nil {
		return nil, err
	}
	answer := &Recommendations{Customer: p.Profile.Customer, Location: q.Location, OptedOut: list.OptedOut, Policy: list.Policy}
	answer.Items, answer.Asked, err = list.PickInStock(in.Limit, func(want *event.StockRequested) (*event.StockFound, error) {
		found, _, err := queryStage[event.StockFound](ctx, a, "inventory", "near", want.SKU, want, in.Consistency)
		return found, err
	})
	if err == nil && in.Location != "" && !list.LocationKnown && len(answer.Items) == 0 { // a place can have stock without being described
		return nil, newProblem(http.StatusNotFound, codeNotFound, "location "+in.Location+" is not in the reference data, and has none of the items")
	}
	return encodeAnswer("recommendations", answer, p.index, err)
}

// findShortlist follows aliases, because a merge may have come after the profile was read.
func (a *api) findShortlist(ctx context.Context, q *action.ShortlistQuestion, consistency connectors.Consistency) (*action.Shortlist, error) {
	customer := q.Profile.Customer
	for range maxAliases {
		list, _, err := queryStage[action.Shortlist](ctx, a, "action", "shortlist", customer, q, consistency)
		if err != nil {
			return nil, problemOf("recommendations for "+customer, err)
		}
		if list.SurvivorID == "" {
			return list, nil
		}
		customer = list.SurvivorID
	}
	return nil, newProblem(http.StatusServiceUnavailable, codeUnavailable, "the customer is being merged; ask again")
}
