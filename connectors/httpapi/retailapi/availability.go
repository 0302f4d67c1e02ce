package retailapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/inventory"
)

// addAvailabilityRoutes adds the route that tells a storefront what many SKUs can promise.
func addAvailabilityRoutes(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, "inventory", "stocked") == nil {
		return
	}
	a := &stockAPI{parts}
	route.Add(r, route.Route{Pattern: "GET /v1/availability", Rule: access.Allow(access.ScopeAny, access.RoleStock).ForBrands(access.ScopeOwn),
		ID: "get-availability", Summary: "Get the available-to-promise quantities of up to 100 SKUs in a location " +
			"group, or at up to 100 locations",
		Response: r.Schemas.RegisterSchema("Availability", r.Schemas.DescribeOutput(new(inventory.AvailabilityList)))}, a.getAvailability)
}

type availabilityInput struct {
	route.ReadInput
	SKUs          []string `query:"sku,explode" required:"true" doc:"an SKU; repeat the parameter for each SKU"`
	LocationGroup string   `query:"location_group" doc:"sum the locations of this group; default: all locations"`
	Locations     []string `query:"location,explode" doc:"a location, instead of location_group; repeat the parameter for each location"`
}

func (in *availabilityInput) check() error {
	switch {
	case len(in.SKUs) > inventory.MaxAskedLocations || len(in.Locations) > inventory.MaxAskedLocations:
		return problem.New(http.StatusBadRequest, problem.CodeBadParameter,
			fmt.Sprintf("the request has %d SKUs and %d locations; send at most %d of each", len(in.SKUs),
				len(in.Locations), inventory.MaxAskedLocations))
	case in.LocationGroup != "" && len(in.Locations) > 0:
		return problem.New(http.StatusBadRequest, problem.CodeBadParameter, "give location_group or location, not both")
	}
	for _, name := range slices.Concat(in.SKUs, in.Locations) {
		if err := backend.CheckKey("availability", name); err != nil {
			return err
		}
	}
	return nil
}

// getAvailability asks each SKU by itself, so that orders pass between them. Its index is the lowest of theirs.
func (a *stockAPI) getAvailability(ctx context.Context, in *availabilityInput) (*route.RawResponse, error) {
	if err := in.check(); err != nil {
		return nil, err
	}
	if err := requireLevel(a.Stages, feature.LocationGroups, "availability needs"); err != nil {
		return nil, err
	}
	if err := tenancy.Of(ctx, a.Stages).ResolveSKUs(ctx, tenancy.PointTo(in.SKUs)...); err != nil {
		return nil, problem.Of("availability", err)
	}
	question := &inventory.AvailabilityQuestion{LocationGroup: in.LocationGroup, Locations: in.Locations}
	type indexed struct {
		answer *inventory.Availability
		index  uint64
	}
	answers, err := backend.ReadEach(connectors.BeginRead(ctx), in.SKUs, func(ctx context.Context, sku string) (indexed, error) {
		answer, index, err := backend.Query[inventory.Availability](ctx, a.Stages, "inventory", "stocked", sku, question, in.Consistency)
		return indexed{answer, index}, err
	})
	if err != nil {
		return nil, problem.Of("availability", err)
	}
	list := &inventory.AvailabilityList{SKUs: route.MapBodies(answers, func(x indexed) inventory.Availability { return *x.answer })}
	indexes := route.MapBodies(answers, func(x indexed) uint64 { return x.index })
	if list.SKUs[0].IsUnknownGroup {
		return nil, refuseGroup(in.LocationGroup)
	}
	return route.EncodeAnswer("availability", list, slices.Min(indexes), nil)
}

func refuseGroup(name string) error {
	return problem.New(http.StatusNotFound, problem.CodeNotFound, fmt.Sprintf("no location is in the location group %q", name))
}

// requireLevel refuses what some node may not know yet. what ends with its verb.
func requireLevel(stages *backend.Stages, level int, what string) error {
	if !stages.HasLevel(level) {
		return problem.New(http.StatusUnprocessableEntity, operators.CodeLevelNeeded, what+" a newer feature level: run cluster upgrade first")
	}
	return nil
}
