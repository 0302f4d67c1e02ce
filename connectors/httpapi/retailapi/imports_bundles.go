package retailapi

import (
	"context"

	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
)

// reservedLine is a line of an open order, with one location at which it is reserved.
type reservedLine struct {
	line     *event.Line
	location string
}

// addBundleSubjects makes orders for bundles take turns with other orders for their parts. It reads each product once,
// in one round for each level of nesting.
func (a *importAPI) addBundleSubjects(ctx context.Context, rows []*pastRow) error {
	if !a.Stages.HasLevel(feature.ImportRehearsal) { // some node may not know the query
		return nil
	}
	products := map[string]*event.Product{}
	for {
		var unread []string
		findProduct := func(sku string) *event.Product {
			if _, isListed := products[sku]; !isListed {
				products[sku], unread = nil, append(unread, sku)
			}
			return products[sku]
		}
		subjects := route.MapBodies(rows, func(r *pastRow) []string { return r.listPartSubjects(findProduct) })
		if len(unread) == 0 {
			for i, row := range rows {
				row.subjects = append(row.subjects, subjects[i]...)
			}
			return nil
		}
		read, err := backend.ReadEach(ctx, unread, a.readProduct)
		if err != nil {
			return err
		}
		for i, sku := range unread {
			products[sku] = read[i]
		}
	}
}

func (a *importAPI) readProduct(ctx context.Context, sku string) (*event.Product, error) {
	key := reference.ProductKey(&event.Product{SKU: sku})
	return backend.QueryIfKnown[event.Product](ctx, a.Stages, referenceStage, "product", key, &operators.NoQuestion{})
}

// listPartSubjects names the stock that the row reserves through bundles.
func (r *pastRow) listPartSubjects(findProduct func(sku string) *event.Product) (subjects []string) {
	for _, l := range r.reserved {
		parts, _ := event.ResolveLinesWith(findProduct, []event.Line{*l.line}, "") // the order itself refuses an invalid line
		for _, part := range parts {
			if !part.WithoutStock {
				subjects = append(subjects, operators.RowKey("inventory", part.SKU, l.location))
			}
		}
	}
	return subjects
}
