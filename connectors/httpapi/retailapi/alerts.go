package retailapi

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rates"
	"anabranch.dev/operators/worklist"
	"anabranch.dev/state"
)

// alertAPI explains an alert by its id.
type alertAPI struct{ backend.Parts }

func addAlertRoutes(r *route.Router, parts backend.Parts) {
	rule := access.Allow(access.ScopeOwn, access.RoleAct) // an alert about a customer needs that role too
	r.AllowLookup(route.Lookup{Path: "/v1/scores/{location}", Rule: rule})
	r.AllowLookup(route.Lookup{Path: "/v1/worklists/{location}", Rule: rule})
	rule = rule.OrJob(access.RoleGuide)
	r.AllowList("alerts", rule)
	if !hasActions(parts.Plan) {
		return
	}
	a := &alertAPI{parts}
	route.Add(r, route.Route{Pattern: "GET /v1/alerts/{id}", Rule: rule,
		ID: "get-alert", Summary: "An alert with its full explanation",
		Response: r.Schemas.DescribeAnswer(parts.Plan.Query("action", "alert"), "Alert")}, a.getAlert)
}

var alertEntries = []accessEntry{
	entryFor(func(e *event.AlertAcknowledged) eventAccess { return describeAlertEvent(&e.Alert, &e.Staff) }),
	entryFor(func(e *event.AlertOutcome) eventAccess { return describeAlertEvent(&e.Alert, &e.Staff) }),
	entryFor(func(r *event.ActionOffered) recordAccess { return customerRecordAt(r.To.Location) }),
	fixedEntry(recordAccess{namesCustomer: true}, &event.ActionSuppressed{}, &event.ActionWithdrawn{}),
	entryFor(func(r *event.StockAlert) recordAccess { return recordAt(r.Location) }),
	entryFor(func(r *event.ExecutionAlert) recordAccess { return recordAt(r.Location) }),
	entryFor(func(r *event.AlertRevised) recordAccess { return recordAt(r.Location) }),
	entryFor(func(r *worklist.Worklist) recordAccess { return recordAt(r.Location) }),
	entryFor(func(a *worklist.Worklist) answerAccess { return answerAt(a.Location) }),
	entryFor(func(a *rates.PlaceScores) answerAccess { return answerAt(a.Location) }),
	entryFor(func(a *action.Alert) answerAccess {
		return answerAccess{
			owners:       listAlertOwners(a),
			forLocations: func(r reading) (state.Visitable, error) { return r.narrowAlert(*a), nil },
		}
	}),
	entryFor(func(a *action.AlertItem) answerAccess {
		return answerAccess{
			narrowFilters: narrowAlerts,
			forLocations:  func(r reading) (state.Visitable, error) { return r.narrowAlertItem(*a), nil },
		}
	}),
}

func describeAlertEvent(alert, staff *string) eventAccess {
	return eventAccess{
		job:   access.RoleGuide,
		owner: func(s sending) error { return s.checkAlert(s.ctx, *alert) },
		guide: func(s sending) ([]string, error) { return nil, s.requireOwnName(*staff, access.RoleAct) },
	}
}

// narrowAlerts hides the alerts about customers from a caller that may not read customers.
func narrowAlerts(c *access.Caller, filters map[string][]string) error {
	switch {
	case c.HasRole(access.RoleCustomers):
	case c.HasRole(access.RoleGuide): // see narrowAlertItem
	case slices.Contains(filters["about"], action.AboutCustomer):
		return c.RequireRole("a list of alerts about customers", access.RoleCustomers)
	case filters["about"] == nil:
		filters["about"] = []string{action.AboutStock, action.AboutStore, action.AboutMasterData}
	}
	return nil
}

type alertInput struct {
	route.ReadInput
	ID string `path:"id" doc:"decision id of the alert, as sent to any of its recipients"`
}

func (a *alertAPI) getAlert(ctx context.Context, in *alertInput) (*route.RawResponse, error) {
	answer, index, err := findAlert(ctx, a.Stages, in.ID, in.Consistency)
	if alert, ok := answer.(*action.Alert); err == nil && ok && isAboutCustomer(alert) {
		err = access.CallerOf(ctx).RequireRole("an alert about a customer", access.RoleCustomers, access.RoleGuide)
	}
	return a.Answers.Reveal(ctx, "alert "+in.ID, answer, index, err)
}

func isAboutCustomer(a *action.Alert) bool {
	return a.Stock == nil && a.Execution == nil && a.MasterData == nil
}

// findAlert finds the customer that an alert was about, and queries the alert there. A stock alert is
// kept under its own id.
func findAlert(ctx context.Context, stages *backend.Stages, id string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	stage, key, err := stages.FindDecision(ctx, id)
	if errors.Is(err, connectors.ErrNotFound) && stages.HasQuery("alert", "stock") && backend.CheckKey("alert", id) == nil {
		return stages.Ask(ctx, "alert", "stock", id, &action.AlertQuestion{}, consistency)
	}
	if err != nil {
		return nil, 0, err
	}
	if !stages.HasQuery(stage, "alert") {
		return nil, 0, problem.New(http.StatusNotFound, problem.CodeNotFound, id+" is not an alert: see /v1/decisions/"+id)
	}
	answer, index, err := stages.AskByID(ctx, stage, "alert", key, id, consistency)
	if errors.Is(err, connectors.ErrNotFound) {
		err = connectors.ErrNotFound // without the key, which is a customer's id
	}
	return answer, index, err
}
