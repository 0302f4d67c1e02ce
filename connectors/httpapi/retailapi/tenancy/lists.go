package tenancy

import (
	"context"
	"net/http"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
)

// The index itself selects a tenant's items and their lines. Filtering its pages afterwards would leave them as
// short as the others' items make them.

// Filters whose values are brands.
const (
	filterBrand = "brand"
	filterOwner = "owner" // of a campaign
)

// NarrowList changes a question so that it selects only what is the tenant's.
func (t *Tenant) NarrowList(ctx context.Context, q *connectors.PageQuestion) error {
	if err := t.ResolveSKUs(ctx, PointTo(q.Filters[tenant.FilterSKU])...); err != nil {
		return err
	}
	switch q.List {
	case "locations":
	case "campaigns":
		return t.narrowToBrands(q, filterOwner)
	case "products", "customers":
		return t.narrowToBrands(q, filterBrand)
	case "decisions":
		q.Filters[tenant.OnlySKUs] = t.listPrefixes()
	default:
		given, err := t.listGivenSKUs(ctx, q.Consistency)
		q.Filters[tenant.OnlySKUs] = append(given, t.listPrefixes()...)
		return err
	}
	return nil
}

// narrowToBrands refuses a filter that asks for another's brand. Without such a filter it adds the tenant's.
func (t *Tenant) narrowToBrands(q *connectors.PageQuestion, filter string) error {
	for _, brand := range q.Filters[filter] {
		if err := t.caller.RequireBrand("this list of "+q.List, brand); err != nil {
			return err
		}
	}
	if q.Filters[filter] == nil {
		q.Filters[filter] = slices.Clone(t.caller.Brands)
	}
	return nil
}

func (t *Tenant) listPrefixes() []string {
	return route.MapBodies(t.caller.Brands, func(brand string) string { return tenant.Qualify(brand, "") })
}

// listGivenSKUs returns the tenant's SKUs that lack its prefix. They are read for each page: a tag with the brand
// would be outdated once a product is described after its first order, or gets another brand.
func (t *Tenant) listGivenSKUs(ctx context.Context, consistency connectors.Consistency) (skus []string, err error) {
	const productsAtOnce = 10_000
	q := connectors.PageQuestion{List: "products", Filters: map[string][]string{tenant.FilterGiven: t.caller.Brands}, Limit: productsAtOnce, Consistency: consistency}
	for {
		page, err := t.stages.ReadPage(ctx, q)
		if err != nil {
			return nil, err
		}
		if page.Since != 0 {
			return nil, problem.New(http.StatusNotFound, problem.CodeIndexOff,
				"the product index is incomplete, so the products of the token's brands can't be determined; "+
					"raise limits.index_memory")
		}
		for _, item := range page.Items {
			skus = append(skus, item.(*event.Product).SKU)
		}
		if page.Next == "" {
			return skus, nil
		}
		q.After = page.Next
	}
}
