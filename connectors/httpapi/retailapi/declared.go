package retailapi

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/coupon"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/gate"
	"anabranch.dev/operators/proposal"
	"anabranch.dev/operators/shelf"
	"anabranch.dev/state"
)

// The features of this file have no handlers. Their operators declare lookups and lists, from which
// httpapi derives the routes, so only the rules are left to state.

func addShelfRules(r *route.Router, _ backend.Parts) {
	rule := access.Allow(access.ScopeOwn, access.RoleStock)
	r.AllowLookup(route.Lookup{Path: "/v1/shelves/{location}", Rule: rule, Complete: completeShelfQuestion})
	r.AllowLookup(route.Lookup{Path: "/v1/counts/{session}", Rule: rule, Complete: completeShelfQuestion, Schema: "CountSession"})
	r.AllowLookup(route.Lookup{Path: "/v1/sensors/{location}", Rule: rule})
	r.AllowList("counts", rule)
}

var shelfEntries = []accessEntry{
	entryFor(func(e *event.CountStarted) eventAccess {
		return eventAccess{
			location: e.Location,
			check: func(s sending) error {
				for _, reader := range e.Readers {
					if err := s.checkReader(s.ctx, reader, true); err != nil {
						return err
					}
				}
				return s.checkCount(s.ctx, e.Session, true)
			},
		}
	}),
	entryFor(func(e *event.CountEnded) eventAccess {
		return eventAccess{owner: func(s sending) error { return s.checkCount(s.ctx, e.Session, false) }}
	}),
	entryFor(func(a *shelf.ShelfAnswer) answerAccess { return answerAt(a.Location) }),
	entryFor(func(a *shelf.CountAnswer) answerAccess { return answerAt(a.Count.Location) }),
	entryFor(func(a *gate.Sensors) answerAccess { return answerAt(a.Location) }),
	fixedEntry(answerAccess{}, &shelf.Count{}),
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

var creditEntries = []accessEntry{
	fixedEntry(eventAccess{}, &event.Staff{}),
	fixedEntry(recordAccess{}, &event.CreditBooked{}, &event.PointsBooked{}),
	fixedEntry(recordAccess{namesCustomer: true}, &event.ReferrerNamed{}),
	fixedEntry(answerAccess{}, &credit.SaleAnswer{}, &credit.AccountAnswer{}, &credit.CreditItem{}, &event.Staff{}),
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

var proposalEntries = []accessEntry{
	entryFor(func(e *event.ProposalAnswered) eventAccess {
		return eventAccess{owner: func(s sending) error {
			if e.Kind == event.ProposalTransfer && e.Outcome == event.ProposalDeclined && s.caller.HasLocation(e.From) {
				return nil // a place may refuse to give its goods away
			}
			return s.caller.RequireLocation(s.eventType, e.Location)
		}}
	}),
	entryFor(func(e *event.Campaign) eventAccess {
		return eventAccess{
			job:   access.RoleMarketer,
			brand: func(s sending) error { return s.sender.AdoptCampaign(s.ctx, e) },
		}
	}),
	entryFor(func(e *event.CampaignSpent) eventAccess {
		return eventAccess{
			job:   access.RoleMarketer,
			brand: func(s sending) error { return s.sender.AdoptSpending(s.ctx, e) },
		}
	}),
	entryFor(func(r *event.TransferSuggested) recordAccess {
		return recordAccess{
			owners:       []string{r.Location, r.To},
			forLocations: func(v view) state.Visitable { return v.narrowSuggestion(*r) },
		}
	}),
	entryFor(func(r *event.AssortmentSuggested) recordAccess { return recordAt(r.Location) }),
	fixedEntry(recordAccess{}, &event.PriceSuggested{}),
	entryFor(func(a *coupon.CampaignAnswer) answerAccess {
		return answerAccess{brandOwner: func(r reading) error {
			if !r.HasBrand(a.Owner) {
				return connectors.ErrNotFound
			}
			return nil
		}}
	}),
	entryFor(func(p *proposal.ProposalItem) answerAccess {
		return answerAccess{forLocations: func(r reading) (state.Visitable, error) { return r.narrowProposal(*p), nil }}
	}),
	fixedEntry(answerAccess{}, &event.Campaign{}),
}

// narrowProposal hides the stock and sales at the other end of a transfer.
func (v view) narrowProposal(p proposal.ProposalItem) *proposal.ProposalItem {
	if !v.HasLocation(p.Location) {
		p.Stock = nil
	}
	if !v.HasLocation(p.From) {
		p.FromStock = nil
	}
	return &p
}
