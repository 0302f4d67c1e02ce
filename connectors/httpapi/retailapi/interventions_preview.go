package retailapi

import (
	"context"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/order/preview"
	"anabranch.dev/state"
)

func (a *changeAPI) addPreviewRoute(r *route.Router, orderSchema *huma.Schema) {
	if findShipped(a.Plan, "allocation", preview.Query) == nil {
		return
	}
	// A brand's token is refused: it sees no costs.
	route.Add(r, route.Route{Pattern: "POST /v1/orders/{order}/previews", Rule: access.Allow(access.ScopeOwn, access.RoleOrders), ReadsOnly: true,
		ID: "preview-intervention", Summary: "Get an order as it would be after an intervention, without changing anything",
		Request: describeBody(r.Schemas, a.Plan, "order.intervened", "PreviewBody", "order", "author", "reason"), Response: orderSchema}, a.previewIntervention)
}

// previewIntervention responds as [changeAPI.intervene] would now. It only reads.
func (a *changeAPI) previewIntervention(ctx context.Context, in *editInput) (*route.RawResponse, error) {
	body := addMember(in.RawBody, "order", in.Order)
	body = addMember(addMember(body, "author", "preview"), "reason", "preview")
	e, wish, err := a.decodeIntervention(in, body)
	if err != nil {
		return nil, err
	}
	if err := requireLevel(a.Stages, feature.Interventions, "a preview needs"); err != nil {
		return nil, err
	}
	if _, err := checkCommand(ctx, a.Intake, in.Headers, e); err != nil {
		return nil, err
	}
	wish.VerifiedAuthor = nil // nothing is recorded
	what, q := "order "+in.Order, &preview.Question{Intervention: *wish, Now: state.TimeOf(time.Now())}
	for { // each turn answers all that is missing, and takes the order one step further
		answer, index, err := backend.Query[preview.Answer](ctx, a.Stages, "allocation", preview.Query, in.Order, q, connectors.Linearizable)
		switch {
		case err != nil:
			return nil, problem.Of(what, err)
		case answer.Code == order.CodeInterventionRefused:
			return nil, problem.New(http.StatusConflict, answer.Code, answer.Detail)
		case answer.Code != "":
			return nil, problem.New(http.StatusUnprocessableEntity, answer.Code, answer.Detail)
		case answer.Order != nil:
			return a.Answers.Reveal(ctx, what, answer.Order, index, nil)
		case len(answer.Stock)+len(answer.Capacities) == 0:
			return nil, problem.Of(what+" is still being decided", connectors.ErrUnavailable)
		}
		if q.Stock, err = askAvailability(ctx, a.Stages, "inventory", q.Stock, answer.Stock, connectors.Linearizable); err == nil {
			q.Capacities, err = askAvailability(ctx, a.Stages, "capacity", q.Capacities, answer.Capacities, connectors.Linearizable)
		}
		if err != nil {
			return nil, problem.Of(what, err)
		}
	}
}
