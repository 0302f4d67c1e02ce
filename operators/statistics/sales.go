package statistics

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Sales is a [Sum] of sales from feature.CompactSales on. Every sold line writes one, so it holds only the figures.
// Its row's key has the day, origin, channel, currency, brand and category, and needs no hash.
type Sales struct {
	Count  int64             `v:"count"`
	Amount state.WideDecimal `v:"amount"`

	Details *Sum `v:"details" rare:"true"` // only if they can't stand in the key
}

const (
	separator    = "\x1f" // follows each detail in a row's key
	detailsInKey = 6
	// No limit: longer details stand in the row.
	longestRowKey = 256
)

// ReadSum returns what a row of this stage has counted, whichever table it is of. It returns nil for a row that is no sum.
func ReadSum(key, row string, value state.Visitable) *Sum {
	sales, isCompact := value.(*Sales)
	if !isCompact {
		sum, _ := value.(*Sum)
		return sum
	}
	var sum Sum
	if sales.Details != nil {
		sum = *sales.Details
	} else {
		details, location := strings.Split(row, separator), strings.SplitN(key, "/", 3)[2]
		sum.Day, sum.Brand, sum.Category = details[0], details[4], details[5]
		sum.Statistic = event.Statistic{Subject: event.StatisticSales, Location: location, Origin: details[1], Channel: details[2], Currency: details[3]}
	}
	sum.Count, sum.Amount = sales.Count, sales.Amount
	return &sum
}

func (o *Operator) addSales(c operators.Context, memory *scratch, e *event.StatisticAdded, day string) {
	// Nothing says whether an early import was counted, except the sums that were written below the level.
	if e.Statistic.Kind == event.KindRecount && o.sums.HasRows(c) {
		return
	}
	details := Sum{Statistic: e.Statistic, Day: day}
	details.Statistic.Kind = ""
	for _, item := range e.Items {
		details.Brand, details.Category = "", ""
		if p := o.Products.Get(c, item.SKU); p != nil {
			details.Brand, details.Category = p.Brand, p.Category
		}
		row, sales := o.openSales(c, memory, &details)
		sales.Count += item.Count
		if e.Statistic.Currency != "" {
			event.AddToSum(c.Level(), &sales.Amount, item.Amount)
		}
		if sales.Count == 0 && sales.Amount == (state.WideDecimal{}) && operators.IsImport(c) {
			o.sales.Delete(c, row) // a later row of the import has moved the sale, so none has happened here
		} else {
			o.sales.Set(c, row, sales)
		}
	}
}

// openSales returns the row for some details, and what it holds so far.
func (o *Operator) openSales(c operators.Context, memory *scratch, details *Sum) (row string, sales Sales) {
	b, x := memory.row[:0], &details.Statistic
	for _, detail := range [detailsInKey]string{details.Day, x.Origin, x.Channel, x.Currency, details.Brand, details.Category} {
		b = append(append(b, detail...), separator...)
	}
	memory.row, row = b, string(b)
	if len(row) > longestRowKey || strings.Count(row, separator) != detailsInKey {
		row, sales.Details = details.rowKey(), new(*details)
	}
	if stored := o.sales.Stored(c, row); stored != nil {
		return row, *stored
	}
	if o.sales.Count(c) < MaxSums {
		return row, sales
	}
	operators.CountForgotten(c, "report_details", 1)
	rest := *details
	rest.Brand, rest.Category, rest.Statistic.Reason = Other, Other, Other
	row = rest.rowKey()
	sales, _ = o.sales.Get(c, row)
	sales.Details = &rest
	return row, sales
}
