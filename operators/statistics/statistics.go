// Package statistics has the mechanism for daily sums ([Daily] and [Add]), and the sums that reports need and no other
// stage has: the running totals of each currency ([Totals]), reviews ([Reviews]), and feedback and searches that found
// nothing ([Operator]). Sales and returns are summed here only below feature.TradeJournal, and then go to the child
// package journal.
//
// The stage that owns an event sends it here once, so the sums equal a batch count over the applied events.
// Nothing is decided from them, and they name no person.
package statistics

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"cmp"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Operator adds up one subject at one location on one day by UTC; see [event.Statistic.EmitItems].
type Operator struct {
	Added   operators.In[event.StatisticAdded] `name:"statistic.added" call:"addItems" since:"feature.Statistics" shared:"true"`
	Journal operators.Out[journal.Batch]       `name:"trade.counted" since:"feature.TradeJournal"`

	Locations operators.Broadcast[event.Location] `name:"locations"`
	Products  operators.Broadcast[event.Product]  `name:"products"`

	sums     operators.Table[Sum]       `name:"sums" lifetime:"DaysKept*state.Day"`           // row: see [Sum.rowKey]
	searches operators.Table[Sum]       `name:"searches" lifetime:"SearchDaysKept*state.Day"` // likewise
	brands   operators.Table[BrandSums] `name:"brands" lifetime:"DaysKept*state.Day"`         // row: the brand
}

// Limits of the sums.
const (
	// Limit (retention, days): Daily report totals.
	// Beyond: Reports omit the day.
	DaysKept = 400
	// Limit (retention, days): Daily search term totals.
	// Beyond: Reports omit the day.
	SearchDaysKept = 92 // shorter, since people may type anything
	// Limit (reports): Distinct values, such as SKUs or search terms, per report subject, brand, location and day.
	// Beyond (forgets report_details): Further values are summed as `(other)`.
	MaxSums = 20_000 // of one key, beyond which further details become [Other]
)

// Sum is what has been added with the same details.
type Sum struct {
	Statistic event.Statistic   `v:"statistic"`
	Day       string            `v:"day"` // in the location's time zone
	SKU       string            `v:"sku"` // empty for sales, which would need a row for most lines
	Brand     string            `v:"brand"`
	Category  string            `v:"category"`
	Count     int64             `v:"count"`
	Amount    state.WideDecimal `v:"amount"`
}

// BrandSums counts the rows of a brand, so that each has room of its own.
type BrandSums struct {
	Rows int64 `v:"rows"`
}

func (s *Sum) rowKey() string {
	x := &s.Statistic
	return operators.RowNumber(event.HashContent(nil, s.Day, s.SKU, s.Brand, s.Category, x.Origin, x.Channel, x.Currency, x.Kind, x.Reason, x.Term))
}

// sharedSums describes the rows that count against the limit of the whole key, and not of one brand.
var sharedSums = Daily[Sum]{
	RowKey: (*Sum).rowKey, KeepsEmpty: true, MaxRows: MaxSums, OverflowLabel: "report_details",
	Overflow: func(s *Sum) {
		s.overflowWithinBrand()
		s.Brand = Other
	},
}

func (s *Sum) overflowWithinBrand() {
	x := &s.Statistic
	s.SKU, s.Category, x.Kind, x.Reason, x.Term = Other, Other, Other, Other, Other
}

// scratch is the memory that the calls share.
type scratch struct {
	calendar policy.Calendar
	writer   journal.Writer
}

func (o *Operator) addItems(c operators.Context, e *event.StatisticAdded) error {
	if e.Statistic.Kind == event.KindRecount && e.Statistic.Subject == event.StatisticSales {
		o.recountSales(c, e)
		return nil
	}
	table := o.sums
	if e.Statistic.Subject == event.StatisticSearches {
		table = o.searches
	}
	location := cmp.Or(e.Statistic.Location, e.Statistic.Origin)
	day := operators.Scratch[scratch](c).calendar.DateAtLocation(c, o.Locations, location, e.Time)
	for _, item := range e.Items {
		s := Sum{Statistic: e.Statistic, Day: day}
		if e.Statistic.Subject != event.StatisticSales {
			s.SKU = item.SKU
		}
		if e.Statistic.Currency == "" {
			item.Amount = 0
		}
		if p := o.Products.Get(c, item.SKU); p != nil {
			s.Brand, s.Category = p.Brand, p.Category
		}
		o.addSum(c, table, s, item.Count, item.Amount)
	}
	return nil
}

func (o *Operator) addSum(c operators.Context, table operators.Table[Sum], details Sum, count int64, amount state.Decimal) {
	if c.Level() < feature.WideSums {
		addNarrowSum(c, table, details, count, amount)
		return
	}
	daily := sharedSums
	var claimRow func() bool
	if brand := details.Brand; brand != "" {
		daily.Overflow = (*Sum).overflowWithinBrand
		claimRow = func() bool { return o.claimBrandRow(c, brand) }
	}
	addWithClaim(c, table, &daily, claimRow, details, func(s *Sum) {
		s.Count += count
		s.Amount = s.Amount.Add(amount.Widen())
	})
}

// claimBrandRow takes the room for a brand's new row, if there is any.
func (o *Operator) claimBrandRow(c operators.Context, brand string) (hasRoom bool) {
	used, _ := o.brands.Get(c, brand)
	if used.Rows >= MaxSums {
		return false
	}
	o.brands.Set(c, brand, BrandSums{Rows: used.Rows + 1})
	return true
}
