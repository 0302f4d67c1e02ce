package event

import (
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReportsPolicy controls whether reports count live sales and orders. Trade reports include imported history either
// way. See docs/guides/reports.md#count-sales.
type ReportsPolicy struct {
	// If true, the trade, sales and fulfilment reports count shipments, POS sales and sourcing decisions, and purchases
	// are retained after they drop out of a customer's timeline. A new cluster starts with true.
	CountSales bool `v:"count_sales"`

	// If true, each customer's activity is also tracked per brand; see docs/reference/features/brand-customers.md.
	BrandCustomers bool `v:"brand_customers" since:"feature.BrandCustomers" rare:"true"`
}

// Subjects of a [Statistic].
const (
	StatisticSales    = "sales"
	StatisticReturns  = "returns"
	StatisticFeedback = "feedback"
	StatisticSearches = "searches" // that found nothing
)

// KindRecount is the kind of sales that were imported below feature.HistoryCounts, and may have been counted then.
const KindRecount = "recount"

// Statistic says what is counted. It names no person.
type Statistic struct {
	Subject  string `v:"subject"`
	Location string `v:"location"` // where it happened; of a sale, where the goods left
	Origin   string `v:"origin"`   // where a sale was taken
	Channel  string `v:"channel"`
	Currency string `v:"currency"`
	Kind     string `v:"kind"` // of feedback, or [KindRecount]
	Reason   string `v:"reason"`
	Term     string `v:"term"` // of a search
}

// StatisticAdded ("statistic.added", → subject, day and location) adds to the daily sums that reports read.
type StatisticAdded struct {
	Statistic Statistic       `v:"statistic"`
	Time      state.Time      `v:"time"`
	Items     []StatisticItem `v:"items"`
}

// StatisticItem is what is added for one SKU, or for none. A correction is negative.
type StatisticItem struct {
	SKU    string        `v:"sku"`
	Count  int64         `v:"count"` // [WholeUnits] of goods, or else events
	Amount state.Decimal `v:"amount"`

	Discount state.Decimal `v:"discount" since:"feature.TradeJournal" rare:"true"` // of a sale: by how much Amount is below its price
}

// EmitItems sends items to the stage of statistics, in messages of bounded size. Each key gets one day, so that
// earlier days can leave memory.
func (s Statistic) EmitItems(c operators.Context, out operators.Out[StatisticAdded], at state.Time, items ...StatisticItem) {
	for some := range slices.Chunk(items, itemsPerMessage) {
		out.Emit(c, string(s.appendKey(make([]byte, 0, 64), at)), &StatisticAdded{Statistic: s, Time: at, Items: some})
	}
}

// No limit: further items go into further messages.
const itemsPerMessage = 256

func (s *Statistic) appendKey(b []byte, at state.Time) []byte {
	b = append(append(b, s.Subject...), '/')
	b = strconv.AppendInt(b, int64(at/state.Day), 10)
	return append(append(b, '/'), s.Location...)
}

// NormaliseQuery folds blanks and ASCII case. Unicode's case tables may differ between builds.
func NormaliseQuery(query string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}, strings.Join(strings.Fields(query), " "))
}
