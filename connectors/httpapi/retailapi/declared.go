package retailapi

import (
	"context"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
)

// The features of this file have no handlers. Their operators declare lookups and lists, from which
// httpapi derives the routes, so only the rules are left to state.

func addShelfRules(r *route.Router, _ backend.Parts) {
	rule := access.Allow(access.ScopeOwn, access.RoleStock)
	r.AllowLookup(route.Lookup{Path: "/v1/shelves/{location}", Rule: rule, Complete: completeShelfQuestion})
	r.AllowLookup(route.Lookup{Path: "/v1/counts/{session}", Rule: rule, Complete: completeShelfQuestion, Schema: "CountSession"})
	r.AllowList("counts", rule)
}

func completeShelfQuestion(_ context.Context, question state.Visitable) {
	if page, ok := question.(*shelf.Question); ok && page.Zone != "" {
		page.Differences = true // only differences are listed by zone
	}
}

func addCreditRules(r *route.Router, _ backend.Parts) {
	r.AllowLookup(route.Lookup{Path: "/v1/credits/{sale}", Rule: access.Allow(access.ScopeNone, access.RoleOrders)})
	r.AllowList("credits", access.Allow(access.ScopeNone, access.RoleOrders))
	r.AllowLookup(route.Lookup{Path: "/v1/staff/{id}", Rule: access.Allow(access.ScopeNone, access.RoleAct)})
	r.AllowLookup(route.Lookup{Path: "/v1/accounts/{account}", Rule: access.Allow(access.ScopeNone, access.RoleAct)})
	r.AllowList("staff", access.Allow(access.ScopeOwn, access.RoleAct))
}

func addProposalRules(r *route.Router, parts backend.Parts) {
	r.AllowList("proposals", access.Allow(access.ScopeOwn, access.RoleAct))
	campaigns := access.Allow(access.ScopeNone, access.RoleAct).OrJob(access.RoleMarketer).ForBrands(access.ScopeOwn)
	r.AllowLookup(route.Lookup{Path: "/v1/campaigns/{campaign}", Rule: campaigns, Complete: tenancy.NarrowCampaignQuestion,
		ResolveKey: func(ctx context.Context, name string) (string, error) {
			return tenancy.Of(ctx, parts.Stages).ResolveCampaign(ctx, name)
		}})
	r.AllowList("campaigns", campaigns)
}
