package retailapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/reference"
)

const (
	// namesTimeout is short, because an answer that is ready waits for it.
	namesTimeout = 2 * time.Second
	// namesPerQuestion keeps events from waiting for a long list.
	namesPerQuestion = 250
)

// addProductNames lets answers say what their products are called.
func addProductNames(r *route.Router, parts backend.Parts) {
	if findShipped(parts.Plan, referenceStage, "names") == nil {
		return
	}
	r.ProductNames = route.ProductNames{ExceptPaths: []string{"/v1/products"},
		Read: func(ctx context.Context, skus []string) (map[string]route.ProductName, error) {
			return readProductNames(ctx, parts.Stages, skus)
		}}
}

// readProductNames reads stale, so that it needs no leader.
func readProductNames(ctx context.Context, stages *backend.Stages, skus []string) (map[string]route.ProductName, error) {
	if !stages.HasLevel(feature.ProductNames) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, namesTimeout)
	defer cancel()
	names := map[string]route.ProductName{}
	for some := range slices.Chunk(skus, namesPerQuestion) {
		answer, _, err := backend.Query[reference.NamesAnswer](ctx, stages, referenceStage, "names", "products", &reference.NamesQuestion{SKUs: some}, connectors.Stale)
		if errors.Is(err, connectors.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read the names of products: %w", err)
		}
		for _, p := range answer.Products {
			if !access.CallerOf(ctx).HasBrand(p.Brand) { // an answer may repeat any SKU that its request has named
				continue
			}
			name := route.ProductName{Name: p.Name, Style: p.Style}
			for _, option := range p.Variant {
				name.Variant = append(name.Variant, route.ProductOption(option))
			}
			names[p.SKU] = name
		}
	}
	return names, nil
}
