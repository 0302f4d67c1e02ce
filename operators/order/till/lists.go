package till

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/tenant"
	"anabranch.dev/state"
)

var skuFilter = operators.Filter{Name: tenant.FilterSKU, Help: "SKU on any receipt line"}

const filterReceipt = "receipt"

// Lists implements [operators.Lister].
func (o *Sales) Lists() []operators.List {
	return []operators.List{{
		Name: "sales", Help: "Point-of-sale receipts of the last 31 days", Read: o.addSaleItem,
		NewItem: func() state.Visitable { return new(SaleItem) },
		Filters: []operators.Filter{{Name: operators.FilterLocation, Help: "location of the sale"}, skuFilter,
			{Name: filterReceipt, Help: "exact receipt number; may match at several locations"}},
	}}
}

// SaleItem is a till's receipt in a list. Its lines are known for as long as they are kept for returns.
type SaleItem struct {
	Receipt  string        `v:"receipt"`
	Time     state.Time    `v:"time"` // the time of the sale
	Location string        `v:"location"`
	Lines    int64         `v:"lines"`  // the number of lines
	Amount   state.Decimal `v:"amount"` // the receipt's total
	Currency string        `v:"currency"`
}

var unescaper = strings.NewReplacer("~0", "~", "~1", "/")

func (o *Sales) addSaleItem(r operators.Reader, to operators.Listing) {
	stored := o.findReceipt(r)
	if stored == nil {
		return
	}
	location, number, _ := strings.Cut(r.Key(), "/")
	item := &SaleItem{Receipt: number, Time: stored.Time, Location: unescaper.Replace(location)}
	to.Add(number, stored.Time)
	to.Tag(operators.FilterLocation, item.Location)
	to.Tag(filterReceipt, number)
	isWhole := tenant.ShowsWhole(to, number)
	addLines := func(_ string, c *ReceiptContent) {
		for i := range c.Lines {
			if !isWhole && !tenant.ShowsSKU(to, c.Lines[i].SKU) {
				continue
			}
			tenant.TagSKU(to, c.Lines[i].SKU)
			item.Lines, item.Amount, item.Currency = item.Lines+1, item.Amount+event.LineAmount(&c.Lines[i]), c.Currency
		}
	}
	if stored.Content != nil {
		addLines("", stored.Content)
	} else {
		o.contents.Each(r, stored.Time.String()+"/", addLines)
	}
	to.Show(item)
}
