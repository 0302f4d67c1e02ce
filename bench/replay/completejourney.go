package replay

import (
	"maps"
	"slices"
	"time"

	"anabranch.dev/internal/lib/textfile"
)

// CompleteJourney reads "The Complete Journey" from the R package completejourney:
// grocery baskets of about 2,400 households in 293 stores in 2017. Each basket becomes a
// receipt with its sampled lines. Categories are named department/category.
func CompleteJourney(path string, opts Options) (*Script, error) {
	j := &journey{script: &Script{Name: "completejourney"}, baskets: map[string]*receipt{}, category: map[string]string{}, sold: map[string]bool{}}
	if err := j.readProducts(findFile(path, "products.csv")); err != nil {
		return nil, err
	}
	if err := j.readTransactions(findFile(path, "transactions_sample.csv")); err != nil {
		return nil, err
	}
	j.addEvents()
	return j.script.finish(opts)
}

// journey turns rows into baskets.
type journey struct {
	script   *Script
	baskets  map[string]*receipt
	category map[string]string // of all products
	sold     map[string]bool   // products that are in a basket
}

func (j *journey) readProducts(path string) error {
	t, err := textfile.OpenTable(path, "product_id", "department", "product_category")
	if err != nil {
		return err
	}
	defer t.Close()
	for t.Next() {
		j.category[t.RequiredID(0)] = t.Text(1) + "/" + t.Text(2)
	}
	j.script.endTable(t)
	return t.Err()
}

func (j *journey) readTransactions(path string) error {
	t, err := textfile.OpenTable(path, "household_id", "store_id", "basket_id", "product_id", "quantity", "sales_value", "transaction_timestamp")
	if err != nil {
		return err
	}
	defer t.Close()
	for t.Next() {
		basket, sku, at := t.RequiredID(2), t.RequiredID(3), t.Time(6)
		r := j.baskets[basket]
		if r == nil {
			r = &receipt{id: basket, customer: t.ID(0), location: "store-" + t.RequiredID(1), channel: "own_store", at: at}
			j.baskets[basket] = r
		}
		j.sold[sku] = true
		j.script.addRow(r, sku, t.Int(4), t.Millionths(5))
	}
	j.script.endTable(t)
	return t.Err()
}

// addEvents adds products and receipts in a deterministic order.
func (j *journey) addEvents() {
	first := time.Time{}
	for _, r := range j.baskets {
		if first.IsZero() || r.at.Before(first) {
			first = r.at
		}
	}
	for _, sku := range slices.Sorted(maps.Keys(j.sold)) {
		j.script.addEvent("reference", "product/"+sku, "product", "product-"+sku, first.Add(-referenceLead), map[string]any{
			"sku": sku, "category": j.category[sku], "currency": "USD"})
	}
	for _, id := range slices.Sorted(maps.Keys(j.baskets)) {
		j.script.Totals.Invoices++
		if len(j.baskets[id].lines) == 0 {
			continue
		}
		j.script.addSale(j.baskets[id])
	}
}
