package report

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// productColumns say what the SKU of a row is called now.
var productColumns = []struct {
	Column
	read func(*event.Product) string
}{
	{Column{Name: "name", Type: TypeText, Help: "The product's current name"}, func(p *event.Product) string { return p.Name }},
	{Column{Name: "variant", Type: TypeText, Help: "The product's options, such as size and colour"}, func(p *event.Product) string { return event.FormatVariant(p.Variant) }},
}

// addProductNames ends the rows of a report by SKU with those columns that any of them has. They come last, and only
// then, because released programs read the others by their position.
func (s *scan) addProductNames(a *Answer) error {
	at := slices.Index(s.by, bySKU)
	if at < 0 {
		return nil
	}
	return s.view.ReadKey(s.measure.stage, "", func(r operators.Reader) error {
		products := map[string]*event.Product{}
		for _, cells := range a.Rows {
			products[cells[at].(string)] = nil
		}
		readProducts(r, findBroadcast[event.Product](s, "products"), products)
		for _, column := range productColumns {
			texts := make([]string, len(a.Rows))
			for i, cells := range a.Rows {
				if p := products[cells[at].(string)]; p != nil && s.hasBrand(p.Brand) {
					texts[i] = column.read(p)
				}
			}
			if slices.ContainsFunc(texts, func(text string) bool { return text != "" }) {
				a.appendColumn(column.Column, texts)
			}
		}
		return nil
	})
}

// readProducts fills in the products of some SKUs. Reading the next product takes a tenth of the time of seeking one.
// So it reads the catalogue from its start while that pays, and seeks only the SKUs that it has not reached by then.
func readProducts(r operators.Reader, catalogue operators.Broadcast[event.Product], bySKU map[string]*event.Product) {
	const stepsPerSKU = 4
	steps, reached := stepsPerSKU*len(bySKU), ""
	catalogue.Scan(r, "", func(sku string, p *event.Product) bool {
		if _, isWanted := bySKU[sku]; isWanted {
			bySKU[sku] = p
		}
		steps, reached = steps-1, sku
		return steps > 0
	})
	for sku := range bySKU {
		if steps <= 0 && sku > reached {
			bySKU[sku] = catalogue.Get(r, sku)
		}
	}
}

// appendColumn gives each row its text, and the totals none.
func (a *Answer) appendColumn(c Column, texts []string) {
	a.Columns = append(a.Columns, c)
	for i, cells := range a.Rows {
		a.Rows[i] = append(cells, texts[i])
	}
	for i, cells := range a.Totals {
		a.Totals[i] = append(slices.Clip(cells), nil)
	}
}
