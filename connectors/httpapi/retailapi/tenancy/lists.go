package tenancy

import (
	"context"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

// The index itself selects a tenant's items and their lines. Filtering its pages afterwards would leave them as
// short as the others' items make them.

const (
	filterBrand = "brand"
	onlyBrands  = operators.FilterOnly + filterBrand
)

// NarrowList changes a question so that it selects only what is the tenant's.
func (t *Tenant) NarrowList(ctx context.Context, q *connectors.PageQuestion) error {
	for _, brand := range q.Filters[filterBrand] {
		if err := t.caller.RequireBrand("this list of "+q.List, brand); err != nil {
			return err
		}
	}
	if err := t.ResolveSKUs(ctx, PointTo(q.Filters[tenant.FilterSKU])...); err != nil {
		return err
	}
	switch q.List {
	case "locations":
	case "campaigns":
		q.Filters[onlyBrands] = t.caller.Brands
	case "products", "customers":
		if q.Filters[filterBrand] == nil {
			q.Filters[filterBrand] = slices.Clone(t.caller.Brands)
		}
	case "decisions":
		q.Filters[tenant.OnlySKUs] = t.listPrefixes()
	default:
		given, err := t.listGivenSKUs(ctx, q.Consistency)
		q.Filters[tenant.OnlySKUs] = append(given, t.listPrefixes()...)
		return err
	}
	return nil
}

func (t *Tenant) listPrefixes() (prefixes []string) {
	for _, brand := range t.caller.Brands {
		prefixes = append(prefixes, tenant.Qualify(brand, ""))
	}
	return prefixes
}

// listGivenSKUs returns the tenant's SKUs that lack its prefix. They are read for each page: a tag with the brand
// would be outdated once a product is described after its first order, or gets another brand.
func (t *Tenant) listGivenSKUs(ctx context.Context, consistency connectors.Consistency) (skus []string, err error) {
	q := connectors.PageQuestion{List: "products", Filters: map[string][]string{tenant.FilterGiven: t.caller.Brands}, Consistency: consistency}
	err = readWholeList(ctx, t.stages, q, func(p *event.Product) { skus = append(skus, p.SKU) })
	return skus, err
}

// itemsAtOnce is the size of the pages in which a whole list is read.
const itemsAtOnce = 10_000

func readWholeList[I any](ctx context.Context, stages *backend.Stages, q connectors.PageQuestion, visit func(*I)) error {
	for q.Limit = itemsAtOnce; ; {
		page, err := stages.ReadPage(ctx, q)
		if err != nil {
			return err
		}
		if page.Since != 0 {
			return problem.New(http.StatusNotFound, problem.CodeIndexOff,
				"the list of "+q.List+" is incomplete, so what is the token's can't be told; raise limits.index_memory")
		}
		for _, item := range page.Items {
			visit(any(item).(*I))
		}
		if q.After = page.Next; q.After == "" {
			return nil
		}
	}
}

// NarrowPage takes the costs out of a page's items.
func NarrowPage(items []state.Visitable) []state.Visitable {
	narrowed := slices.Clone(items)
	for i, item := range items {
		if whole, isDecision := item.(*order.DecisionItem); isDecision {
			part := *whole
			part.Cost, part.Currency = 0, ""
			narrowed[i] = &part
		}
	}
	return narrowed
}
