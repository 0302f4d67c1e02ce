package retailapi

import (
	"context"
	"errors"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// decisionAPI explains a decision by its id.
type decisionAPI struct{ backend.Parts }

// addDecisionRoutes adds the route of decisions. It is no lookup, because it must first find its key.
func addDecisionRoutes(r *route.Router, parts backend.Parts) {
	r.AllowList("decisions", allowOwn(access.RoleOrders))
	q := findShipped(parts.Plan, "allocation", "decision")
	if q == nil {
		return
	}
	a := &decisionAPI{parts}
	route.Add(r, route.Route{Pattern: "GET /v1/decisions/{id}", Rule: allowOwn(access.RoleOrders),
		ID: "get-decision", Summary: "A decision with its full explanation", Response: r.Schemas.DescribeAnswer(q, "Decision")},
		func(ctx context.Context, in *decisionInput) (*route.RawResponse, error) {
			if access.CallerOf(ctx).IsTenant() {
				return a.queryForTenant(ctx, in)
			}
			if in.WhyNot != "" {
				return a.explainLoss(ctx, in)
			}
			return a.queryDecision(ctx, in.ID, in.Consistency)
		})
}

var decisionEntries = []accessEntry{
	entryFor(func(a *order.DecisionState) answerAccess {
		return answerAccess{
			owners:       []string{a.Decision.Origin.Location},
			order:        a.Order,
			brandOwner:   func(r reading) error { return r.tenant().CheckDecision(r.ctx, a) },
			forLocations: func(r reading) (state.Visitable, error) { return r.narrowDecision(*a) },
			forBrands:    func(r reading) (state.Visitable, error) { return r.tenant().NarrowDecision(r.ctx, *a) },
		}
	}),
	entryFor(func(a *order.DecisionItem) answerAccess {
		return answerAccess{forBrands: func(r reading) (state.Visitable, error) {
			part := *a
			part.Cost, part.Currency = 0, ""
			return &part, nil
		}}
	}),
}

type decisionInput struct {
	route.ReadInput
	ID     string `path:"id" doc:"decision id"`
	WhyNot string `query:"why_not" doc:"a location; the response also explains why that location was not chosen"`
}

// queryDecision finds the key that made a decision, and queries the decision there.
func (a *decisionAPI) queryDecision(ctx context.Context, id string, consistency connectors.Consistency) (*route.RawResponse, error) {
	stage, key, err := a.Stages.FindDecision(ctx, id)
	if err != nil {
		return nil, problem.Of("decision "+id, err)
	}
	if a.Stages.HasQuery(stage, "alert") {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound, id+" is an alert: see /v1/alerts/"+id)
	}
	answer, index, err := a.Stages.AskByID(ctx, stage, "decision", key, id, consistency)
	return a.Answers.Reveal(ctx, "decision "+id, answer, index, err)
}

// queryForTenant gives the same answer for another's decision or alert as for an id that nothing has.
func (a *decisionAPI) queryForTenant(ctx context.Context, in *decisionInput) (*route.RawResponse, error) {
	if in.WhyNot != "" { // it would tell costs
		return nil, access.CallerOf(ctx).RequireAllBrands("why_not")
	}
	notFound := problem.Of("decision "+in.ID, connectors.ErrNotFound)
	stage, key, err := a.Stages.FindDecision(ctx, in.ID)
	if err == nil && stage != "allocation" {
		return nil, notFound
	}
	var answer state.Visitable
	var index uint64
	if err == nil {
		answer, index, err = a.Stages.AskByID(ctx, stage, "decision", key, in.ID, in.Consistency)
	}
	shown, err := a.Answers.Reveal(ctx, "decision "+in.ID, answer, index, err)
	if p, isProblem := errors.AsType[*problem.Problem](err); isProblem && p.Status == http.StatusNotFound {
		return nil, notFound
	}
	return shown, err
}

// explainLoss is queryDecision for a decision about an order, with the reason why a location did not serve it.
func (a *decisionAPI) explainLoss(ctx context.Context, in *decisionInput) (*route.RawResponse, error) {
	what := "decision " + in.ID
	if err := backend.CheckKey("why_not", in.WhyNot); err != nil {
		return nil, err
	}
	if err := requireLevel(a.Stages, feature.PlaceSearch, "why_not needs"); err != nil {
		return nil, err
	}
	stage, key, err := a.Stages.FindDecision(ctx, in.ID)
	if err != nil {
		return nil, problem.Of(what, err)
	}
	if stage != "allocation" {
		return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter,
			"why_not applies only to decisions about orders and reservations, and "+in.ID+" is a different kind of decision")
	}
	answer, index, err := backend.Query[order.DecisionState](ctx, a.Stages, stage, "decision", key, &order.DecisionQuestion{ID: in.ID, WhyNot: in.WhyNot}, in.Consistency)
	return a.Answers.Reveal(ctx, what, answer, index, err)
}
