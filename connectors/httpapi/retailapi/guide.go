package retailapi

import (
	"net/http"
	"reflect"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
)

// guideAPI serves the routes below /v1/guide: a store's open orders and alerts with the most urgent first,
// a customer's card and consent, and an employee's own credit. All need the role guide, and refuse a token that is
// limited to brands.
//
// A guide reads no profile. Whatever is said here of a person has passed the one check in guide_customeraccess.go,
// which is linearizable and fails closed, and is audited before it is answered. The answers are built field by
// field, so that a new field of a profile or an alert is not shown by accident.
type guideAPI struct {
	backend.Parts
	people *personFinder
	credit *operators.QueryPort // of any employee; nil if the topology has no credit
}

func addGuideRoutes(r *route.Router, parts backend.Parts) {
	if !hasStockAndOrders(parts.Plan) {
		return
	}
	people := newPersonFinder(parts.Stages, parts.Intake)
	a := &guideAPI{Parts: parts, people: people}
	route.Add(r, route.Route{Pattern: "GET /v1/guide/orders", Rule: guidesOnly,
		ID: "list-guide-orders", Summary: "The orders that a store has to pick, ship or hand over, the most urgent first"}, a.listOrders)
	if q := findShipped(parts.Plan, "account", "staff"); q != nil {
		a.credit = q
		route.Add(r, route.Route{Pattern: "GET /v1/guide/credit", Rule: guidesOnly,
			ID: "get-own-credit", Summary: "Get the attributed sales and the points of the token's employee",
			Response: r.Schemas.DescribeAnswer(q, "Staff")}, a.getCredit)
	}
	if !hasActions(parts.Plan) {
		return
	}
	const onlyServed = "The customer must be in one of the token's stores now, " +
		"or be one of the token holder's own customers. For any other customer, the response is the same 404."
	route.Add(r, route.Route{Pattern: "GET /v1/guide/alerts", Rule: guidesOnly,
		ID: "list-guide-alerts", Summary: "List the pending alerts for a store's associates, the most urgent first"},
		a.listAlerts)
	route.Add(r, route.Route{Pattern: "POST /v1/guide/cards", Rule: guidesOnly, ReadsOnly: true,
		ID: "open-customer-card", Summary: "Get a customer card: tier, recipients, viewed items, " +
			"suggestions that are in stock, prices and consents", Description: onlyServed,
		Request: r.Schemas.DescribeType(reflect.TypeFor[guideCardRequest]())}, a.openCard)
	route.Add(r, route.Route{Pattern: "POST /v1/guide/consents", Rule: guidesOnly,
		ID: "record-consent", Summary: "Record a consent or opt-out that a customer has given to a store associate",
		Description: onlyServed}, a.recordConsent)
}

// The rest of this file says where a guide gets less of a shared route or event than the basic roles do.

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
		s.eventType+" needs the role "+string(basic)+" to specify an employee other than the staff id of token "+s.caller.Name)
}

// isGuideOnly reports whether the caller reads alerts about customers only as a guide. An alert is kept for days,
// so a guide learns what it says of the person only from [guideAPI], which asks whether they are still there.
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
