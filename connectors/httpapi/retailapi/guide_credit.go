package retailapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
)

// guideCreditAPI shows an employee their own account.
type guideCreditAPI struct {
	stages *backend.Stages
	query  *operators.QueryPort
}

// addGuideCreditRoute adds the route of the caller's own credit. query is that of any employee's.
func addGuideCreditRoute(r *route.Router, parts backend.Parts, query *operators.QueryPort) {
	a := &guideCreditAPI{stages: parts.Stages, query: query}
	route.Add(r, route.Route{Pattern: "GET /v1/guide/credit", Rule: guidesOnly,
		ID: "get-own-credit", Summary: "The credit and the points of the employee who holds the token",
		Response: r.Schemas.DescribeAnswer(query, "Staff")}, a.getCredit)
}

type creditInput struct {
	route.ReadInput
	From string `query:"from" format:"date" doc:"the first day, such as 2026-11-01; default: the oldest that is kept"`
}

func (a *guideCreditAPI) getCredit(ctx context.Context, in *creditInput) (*route.RawResponse, error) {
	c := access.CallerOf(ctx)
	if c.Staff == "" {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound, "token "+c.Name+" has no credit of its own, because it has no staff id")
	}
	account := a.query.Lookup.Prefix + c.Staff
	if err := backend.CheckKey("staff", account); err != nil {
		return nil, err
	}
	answer, index, err := a.stages.Ask(ctx, a.query.Stage, a.query.Name, account, &credit.AccountQuestion{From: in.From}, in.Consistency)
	return route.EncodeAnswer("credit of "+c.Staff, answer, index, err)
}
