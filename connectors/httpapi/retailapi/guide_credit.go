package retailapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/credit"
)

type creditInput struct {
	route.ReadInput
	From string `query:"from" format:"date" doc:"the first day, such as 2026-11-01; default: the oldest retained day"`
}

// getCredit shows an employee their own account.
func (a *guideAPI) getCredit(ctx context.Context, in *creditInput) (*route.RawResponse, error) {
	c := access.CallerOf(ctx)
	if c.Staff == "" {
		return nil, problem.New(http.StatusNotFound, problem.CodeNotFound,
			"token "+c.Name+" has no attributed sales, because it has no staff id")
	}
	account := a.credit.Lookup.Prefix + c.Staff
	if err := backend.CheckKey("staff", account); err != nil {
		return nil, err
	}
	answer, index, err := a.Stages.Ask(ctx, a.credit.Stage, a.credit.Name, account, &credit.AccountQuestion{From: in.From}, in.Consistency)
	return route.EncodeAnswer("attribution of "+c.Staff, answer, index, err)
}
