package retailapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// decisionAPI explains a decision by its id.
type decisionAPI struct {
	stages  *backend.Stages
	answers *backend.Answers
}

// addDecisionRoutes adds the route of decisions. It is no lookup, because it must first find its key.
func addDecisionRoutes(r *route.Router, parts backend.Parts) {
	r.AllowList("decisions", access.Allow(access.ScopeOwn, access.RoleOrders))
	q := findShipped(parts.Plan, "allocation", "decision")
	if q == nil {
		return
	}
	a := &decisionAPI{stages: parts.Stages, answers: parts.Answers}
	route.Add(r, route.Route{Pattern: "GET /v1/decisions/{id}", Rule: access.Allow(access.ScopeOwn, access.RoleOrders),
		ID: "get-decision", Summary: "A decision with its full explanation", Response: r.Schemas.DescribeAnswer(q, "Decision")},
		func(ctx context.Context, in *decisionInput) (*route.RawResponse, error) {
			return a.queryDecision(ctx, in.ID, in.Consistency)
		})
}

type decisionInput struct {
	route.ReadInput
	ID string `path:"id" doc:"decision id"`
}

// queryDecision finds the key that made a decision, and queries the decision there.
func (a *decisionAPI) queryDecision(ctx context.Context, id string, consistency connectors.Consistency) (*route.RawResponse, error) {
	stage, key, err := a.stages.FindDecision(ctx, id)
	if err != nil {
		return nil, problem.Of("decision "+id, err)
	}
	if a.stages.HasQuery(stage, "alert") {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound, id+" is an alert: see /v1/alerts/"+id)
	}
	answer, index, err := a.stages.AskByID(ctx, stage, "decision", key, id, consistency)
	return a.answers.Reveal(ctx, "decision "+id, answer, index, err)
}
