// Package statistics keeps the running totals of each currency ([Totals]), and the daily sums that reports need
// and no other stage has ([Operator]): feedback and searches that found nothing. Sales and returns are summed here
// only below feature.TradeJournal, and then go to the child package journal.
//
// The stage that owns an event sends it here once, so the sums equal a batch count over the applied events.
// Nothing is decided from them, and they name no person.
package statistics

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"cmp"
	"math"

	"anabranch.dev/internal/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
)

// Operator adds up one subject at one location on one day by UTC; see [event.Statistic.EmitItems].
type Operator struct {
	Added   operators.In[event.StatisticAdded] `name:"statistic.added" call:"addItems" since:"feature.Statistics"`
	Journal operators.Out[journal.Batch]       `name:"trade.counted" since:"feature.TradeJournal"`

	Locations operators.Broadcast[event.Location] `name:"locations"`
	Products  operators.Broadcast[event.Product]  `name:"products"`

	sums     operators.Table[Sum]       `name:"sums" lifetime:"DaysKept*state.Day"`           // row: see [Sum.rowKey]
	searches operators.Table[Sum]       `name:"searches" lifetime:"SearchDaysKept*state.Day"` // likewise
	brands   operators.Table[BrandSums] `name:"brands" lifetime:"DaysKept*state.Day"`         // row: the brand
}

// Limits of the sums.
const (
	// Limit (retention, days): The daily sums of reports.
	// Beyond: Reports leave out the day.
	DaysKept = 400
	// Limit (retention, days): The daily sums of search terms.
	// Beyond: Reports leave out the day.
	SearchDaysKept = 92 // shorter, since people may type anything
	// Limit (reports): Different details, such as SKUs or search terms, in the sums of one subject, brand, location and day.
	// Beyond (forgets report_details): Further ones are summed as `(other)`.
	MaxSums = 20_000 // of one key, beyond which further details become [Other]
)

// Other stands for the details that found no room.
const Other = "(other)"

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

// scratch is the memory that the calls share.
type scratch struct {
	zones  reference.TimeZones
	writer journal.Writer

	day  int64  // counted from 1970
	date string // of that day
}

// formatDay returns the local date. Most events have that of the event before.
func (m *scratch) formatDay(zone string, at state.Time) string {
	day, _ := m.zones.LocalTime(zone, at)
	if day != m.day || m.date == "" {
		m.day, m.date = day, m.zones.LocalDate(zone, at)
	}
	return m.date
}

func (o *Operator) addItems(c operators.Context, e *event.StatisticAdded) error {
	if e.Statistic.Kind == event.KindRecount && e.Statistic.Subject == event.StatisticSales {
		o.recountSales(c, e)
		return nil
	}
	zone, table := "", o.sums
	if l := o.Locations.Get(c, cmp.Or(e.Statistic.Location, e.Statistic.Origin)); l != nil {
		zone = l.Timezone
	}
	if e.Statistic.Subject == event.StatisticSearches {
		table = o.searches
	}
	day := operators.Scratch[scratch](c).formatDay(zone, e.Time)
	for _, item := range e.Items {
		s := Sum{Statistic: e.Statistic, Day: day, Count: item.Count}
		if e.Statistic.Subject != event.StatisticSales {
			s.SKU = item.SKU
		}
		if e.Statistic.Currency == "" {
			item.Amount = 0
		}
		if p := o.Products.Get(c, item.SKU); p != nil {
			s.Brand, s.Category = p.Brand, p.Category
		}
		o.addSum(c, table, s, item.Amount)
	}
	return nil
}

// claimRow takes the room for a new row, if there is any.
func (o *Operator) claimRow(c operators.Context, table operators.Table[Sum], brand string) (hasRoom bool) {
	if !hasOwnRoom(c, brand) {
		return table.Count(c) < MaxSums
	}
	used, _ := o.brands.Get(c, brand)
	if used.Rows >= MaxSums {
		return false
	}
	o.brands.Set(c, brand, BrandSums{Rows: used.Rows + 1})
	return true
}

func hasOwnRoom(c operators.Context, brand string) bool {
	return brand != "" && c.Level() >= feature.TradeJournal
}

func (o *Operator) addSum(c operators.Context, table operators.Table[Sum], s Sum, amount state.Decimal) {
	row := s.rowKey()
	hasRoom := table.Stored(c, row) != nil || o.claimRow(c, table, s.Brand)
	if !hasRoom {
		operators.CountForgotten(c, "report_details", 1)
		x := &s.Statistic
		s.SKU, s.Category, x.Kind, x.Reason, x.Term = Other, Other, Other, Other, Other
		if !hasOwnRoom(c, s.Brand) {
			s.Brand = Other
		}
		row = s.rowKey()
	}
	before, _ := table.Get(c, row)
	for c.Level() < feature.WideSums && isHalfFull(before.Amount) { // it continues in another row before it can overflow
		row += "+"
		before, _ = table.Get(c, row)
	}
	s.Count, s.Amount = s.Count+before.Count, before.Amount
	event.AddToSum(c.Level(), &s.Amount, amount)
	table.Set(c, row, s)
}

func isHalfFull(sum state.WideDecimal) bool {
	amount, _ := sum.Narrow() // it fits at the levels that ask
	return max(amount, -amount) > math.MaxInt64/2
}
