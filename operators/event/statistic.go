package event

import (
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReportsPolicy switches on the counts for reports that add work to every sale. See
// docs/guides/reports.md#count-sales.
type ReportsPolicy struct {
	CountSales bool `v:"count_sales"` // shipments and till sales are summed by origin and by fulfiller
}

// Subjects of a [Statistic].
const (
	StatisticSales    = "sales"
	StatisticReturns  = "returns"
	StatisticFeedback = "feedback"
	StatisticSearches = "searches" // that found nothing
)

// Statistic says what is counted. It names no person.
type Statistic struct {
	Subject  string `v:"subject"`
	Location string `v:"location"` // where it happened; of a sale, where the goods left
	Origin   string `v:"origin"`   // where a sale was taken
	Channel  string `v:"channel"`
	Currency string `v:"currency"`
	Kind     string `v:"kind"` // of feedback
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
}

// EmitItems sends items to the stage of statistics, in messages of bounded size. Each key gets one day, so that
// earlier days can leave memory.
func (s Statistic) EmitItems(c operators.Context, out operators.Out[StatisticAdded], at state.Time, items ...StatisticItem) {
	const itemsPerMessage = 256
	for some := range slices.Chunk(items, itemsPerMessage) {
		out.Emit(c, s.Subject+"/"+strconv.FormatInt(int64(at/state.Day), 10)+"/"+s.Location, &StatisticAdded{Statistic: s, Time: at, Items: some})
	}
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
