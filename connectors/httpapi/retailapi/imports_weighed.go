package retailapi

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/reference"
)

type weighedInput struct {
	After string `query:"after" doc:"cursor: the value of next from the previous page"`
}

// listWeighed reads the products themselves. The index behind /v1/products may have left some out, and an import
// that misses one is off by a factor of 1000.
func (a *importAPI) listWeighed(ctx context.Context, in *weighedInput) (*route.Response[importbody.WeighedProducts], error) {
	if err := a.requireRehearsals(); err != nil {
		return nil, err
	}
	page, index, err := backend.Query[reference.WeighedAnswer](ctx, a.Stages, referenceStage, "weighed", "products", &reference.WeighedQuestion{After: in.After}, connectors.Linearizable)
	if err != nil {
		return nil, problem.Of("list the weighed products", err)
	}
	body := importbody.WeighedProducts{Decimals: map[string]int64{}, Next: page.Next}
	for _, p := range page.Products {
		body.Decimals[p.SKU] = p.Decimals
	}
	return &route.Response[importbody.WeighedProducts]{Index: index, Body: body}, nil
}
