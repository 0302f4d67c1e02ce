package retailapi

import (
	"context"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/preview"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/state"
)

// returnAPI checks a return before it is sent, so that the person who has typed it can correct it.
type returnAPI struct{ backend.Parts }

// ReturnCheck says whether a return would be recorded at once, and against the sale that it references.
type ReturnCheck struct {
	Accepted bool   `json:"accepted" doc:"true if the return would be recorded now, or has been recorded already"`
	Reason   string `json:"reason,omitempty" doc:"order_unknown, receipt_unknown, not_shipped, order_busy, or the code of the dead letter that the return would become, such as line_unknown or return_exceeds"`
	Detail   string `json:"detail,omitempty" doc:"the reason in words"`
}

func addReturnRoutes(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, "allocation", preview.ReturnQuery) == nil {
		return
	}
	a := &returnAPI{parts}
	route.Add(r, route.Route{Pattern: "POST /v1/return-checks", ReadsOnly: true,
		Rule: access.Allow(access.ScopeOwn, access.RoleOrders).OrJob(access.RoleGuide),
		ID:   "check-return", Summary: "Check whether a return matches its order or receipt, without recording it",
		Request: r.Schemas.DescribeEvent("return.received")}, a.checkReturn)
}

// checkReturn only reads. It admits those who may send the return.
func (a *returnAPI) checkReturn(ctx context.Context, in *backend.EventBody) (*route.Response[ReturnCheck], error) {
	e, returned, err := decodeCommand[event.ReturnReceived](a.Intake, in.RawBody, in.Headers, "return.received")
	if err != nil {
		return nil, err
	}
	if err := requireLevel(a.Stages, feature.StoreQueries, "a return check needs"); err != nil {
		return nil, err
	}
	if _, err := checkCommand(ctx, a.Intake, in.Headers, e); err != nil {
		return nil, err
	}
	verdict, index, err := a.judgeReturn(ctx, returned)
	if err != nil {
		return nil, problem.Of("check the return", err)
	}
	check := ReturnCheck{Accepted: verdict.Code == "", Reason: verdict.Code, Detail: verdict.Detail}
	return &route.Response[ReturnCheck]{Index: index, Body: check}, nil
}

// judgeReturn takes the way of the event: first to the return's own key, and from there to a receipt.
func (a *returnAPI) judgeReturn(ctx context.Context, e *event.ReturnReceived) (*till.ReturnVerdict, uint64, error) {
	now := state.TimeOf(time.Now())
	answer, index, err := backend.Query[preview.ReturnAnswer](ctx, a.Stages, "allocation", preview.ReturnQuery,
		order.ReturnKey(e), &preview.ReturnQuestion{Return: *e, Now: now}, connectors.Linearizable)
	if err != nil {
		return nil, 0, err
	}
	if answer.Claim == nil {
		return &answer.Verdict, index, nil
	}
	receipt := till.JoinReceiptKey(e.ReceiptLocation, e.Receipt)
	if err := backend.CheckKey("receipt", receipt); err != nil {
		return nil, 0, err
	}
	return backend.Query[till.ReturnVerdict](ctx, a.Stages, "receipt", "return", receipt,
		&till.ReturnQuestion{Claim: *answer.Claim, Now: now}, connectors.Linearizable)
}
