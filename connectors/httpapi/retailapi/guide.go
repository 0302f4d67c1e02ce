package retailapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/guideapi"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file says where the role guide gets less of a shared route or event than the basic roles do.
// The routes that only it has are in package guideapi.

func addGuideRoutes(r *route.Router, parts backend.Parts) {
	if !hasStockAndOrders(parts.Plan) {
		return
	}
	guideapi.AddOrderRoute(r, parts)
	if q := findShipped(parts.Plan, "account", "staff"); q != nil {
		guideapi.AddCreditRoute(r, parts, q)
	}
	if !hasActions(parts.Plan) {
		return
	}
	people, stages := newPersonFinder(parts.Stages, parts.Intake), parts.Stages
	guideapi.AddCustomerRoutes(r, parts, guideapi.Finders{
		FindCustomer: func(ctx context.Context, identifierType, value string) (*guideapi.Customer, error) {
			p, err := people.findPerson(ctx, identifierType, value, profileOnly, connectors.Linearizable)
			if err != nil {
				return nil, err
			}
			return &guideapi.Customer{View: p.View, Home: p.home, Key: p.key, Index: p.index}, nil
		},
		FindShortlist: (&recommendationAPI{stages: stages}).findShortlist,
		FindAlert: func(ctx context.Context, id string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
			return findAlert(ctx, stages, id, consistency)
		},
	})
}

// limitGuideRedemption keeps a guide from acting in a colleague's name, and from naming customers. Identifiers that
// come together are linked, so a guide could add their own phone to a stranger, who would then be in the store.
func (s sending) limitGuideRedemption(e *event.CouponRedeemed) (dropped []string, err error) {
	if s.caller.ActsOnlyAs(access.RoleGuide, access.RoleOrders) && len(e.Customer) > 0 {
		e.Customer, dropped = nil, []string{"customer"}
	}
	return dropped, s.requireOwnName(e.Staff, access.RoleOrders)
}

// requireOwnName lets a guide name another employee only with the basic role that sends the event.
func (s sending) requireOwnName(staff string, basic access.Role) error {
	if staff == "" || staff == s.caller.Staff || !s.caller.ActsOnlyAs(access.RoleGuide, basic) {
		return nil
	}
	return problem.New(http.StatusForbidden, problem.CodeRoleMissing,
		s.eventType+" needs the role "+string(basic)+" to name another employee than the staff of token "+s.caller.Name)
}

// isGuideOnly reports whether the caller reads alerts about customers only as a guide. An alert is kept for days,
// so a guide learns what it says of the person only from guideapi, which asks whether they are still there.
func (v view) isGuideOnly() bool {
	return v.ActsOnlyAs(access.RoleGuide, access.RoleAct, access.RoleCustomers)
}

// hideCustomerFacts leaves of an alert who was told to do what, and what came of it.
func hideCustomerFacts(a *action.Alert) *action.Alert {
	offer := event.ActionOffered{Customer: a.Offer.Customer, Action: a.Offer.Action, To: a.Offer.To, Valid: a.Offer.Valid}
	return &action.Alert{ID: a.ID, Time: a.Time, State: a.State, Outcome: a.Outcome, Staff: a.Staff, Offer: offer, Levels: a.Levels}
}

// narrowAlertItem hides the message of a listed alert about a customer from a guide.
func (v view) narrowAlertItem(item action.AlertItem) *action.AlertItem {
	if v.isGuideOnly() && item.About == action.AboutCustomer {
		item.Message = ""
	}
	return &item
}
