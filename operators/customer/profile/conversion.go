package profile

import (
	"cmp"
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// A partial holds only sums, so an amount is converted to the home currency once, when its fact is added.
// Merges and splits then fold converted amounts, whatever has become of the rates. The timeline keeps
// the amounts as they were paid.

// Conversions says how an identifier's purchases were converted, so that a refund takes back what its purchase
// added even if the rates or the policy have changed since. A refund comes to the identifier of its purchase.
type Conversions struct {
	Home string `v:"home"` // the policy's currency when the row was last written
	// LastEarlierDay is the last purchase day from before Home was named. Up to it, what has no
	// entry in Days was counted at face value.
	LastEarlierDay int64           `v:"last_earlier_day"`
	Days           []DayConversion `v:"days"` // by day and currency
}

// DayConversion is the rate of one day's purchases in one currency, or their amounts while there is no rate.
type DayConversion struct {
	Day      int64                `v:"day"`
	Currency string               `v:"currency"`
	Rate     reference.Conversion `v:"rate"`
	Spent    state.Decimal        `v:"spent"`
	Returned state.Decimal        `v:"returned"`
	Refunded state.Decimal        `v:"refunded"` // the part of Returned whose facts named their purchase

	Discounted    state.Decimal `v:"discounted" since:"feature.EarnedValue" rare:"true"`      // as in [Purchase]
	NonStockSpent state.Decimal `v:"non_stock_spent" since:"feature.EarnedValue" rare:"true"` // likewise
}

func (d *DayConversion) compareKey(o *DayConversion) int {
	return cmp.Or(cmp.Compare(d.Day, o.Day), cmp.Compare(d.Currency, o.Currency))
}

func (d *DayConversion) mergeFrom(o *DayConversion) {
	d.Spent, d.Returned, d.Refunded = saturatingAdd(d.Spent, o.Spent), saturatingAdd(d.Returned, o.Returned), saturatingAdd(d.Refunded, o.Refunded)
	d.Discounted = saturatingAdd(d.Discounted, o.Discounted)
	d.NonStockSpent = saturatingAdd(d.NonStockSpent, o.NonStockSpent)
}

// maxConversions is how many entries are kept. Those that lack a rate are never dropped.
//
// Limit (customers): Exchange rates kept per identifier for refunds, one per purchase day and currency.
// Beyond (forgets conversion_days): The oldest rate is dropped. Refunds then use the currently known rate for that day.
const maxConversions = 128

// IsPurchaseOrRefund reports whether a fact's amounts count, and so must be converted.
func IsPurchaseOrRefund(f *event.Fact) bool {
	d, _, _ := engagementOf(f.Kind)
	return d == bought || IsRefund(f)
}

// NewDayConversion returns the entry that a fact belongs to, without a rate. A refund belongs to the day of its order.
func NewDayConversion(f *event.Fact) DayConversion {
	return DayConversion{Day: dayOf(cmp.Or(f.Ordered, f.Time)), Currency: f.Currency}
}

// FindDay returns the entry with the day and currency of another, or nil.
func (c *Conversions) FindDay(like *DayConversion) *DayConversion {
	if i, known := findEntry(c.Days, like); known {
		return &c.Days[i]
	}
	return nil
}

// AddDay merges an entry into a copy of the list, and drops the oldest with a rate if there are too many.
func (c *Conversions) AddDay(one DayConversion) (dropped int) {
	c.Days = addEntry(cloneToGrow(c.Days, 1), one)
	oldest := slices.IndexFunc(c.Days, func(d DayConversion) bool { return d.Rate.IsKnown() })
	if len(c.Days) > maxConversions && oldest >= 0 {
		c.Days = slices.Delete(c.Days, oldest, oldest+1)
		c.LastEarlierDay = 0 // having no entry no longer means face value
		return 1
	}
	return 0
}

// Converted is the result of [Conversions.ConvertFact].
type Converted struct {
	Fact        *event.Fact
	HasChanged  bool // the conversions must be stored
	BeginsWait  bool // it is the first of its day to lack the rate
	DroppedDays int
}

// ConvertFact returns a purchase or refund with its amounts in the home currency. If the rate is missing they are zero,
// and wait in c. It does not change the list that c had.
func (c *Conversions) ConvertFact(f *event.Fact, r *ValueRules, findRate func(currency string, day int64) reference.Conversion) Converted {
	one, result := NewDayConversion(f), Converted{HasChanged: true}
	switch known := c.FindDay(&one); {
	case known != nil && known.Rate.IsKnown():
		return Converted{Fact: scaleFact(f, known.Rate)}
	case known != nil: // it waits with the others of its day
	case c.Home == "" || f.Currency == c.Home, f.Ordered != 0 && one.Day <= c.LastEarlierDay:
		return Converted{Fact: f}
	default:
		one.Rate = findRate(one.Currency, one.Day)
		result.BeginsWait = !one.Rate.IsKnown()
	}
	if !one.Rate.IsKnown() {
		one.HoldAmounts(f, r)
	}
	result.Fact, result.DroppedDays = scaleFact(f, one.Rate), c.AddDay(one)
	return result
}

// RepeatFact returns a purchase or refund with the amounts that it has counted with. If its rate is no longer remembered,
// it takes the one that is known now. c may be nil.
func (c *Conversions) RepeatFact(f *event.Fact, findRate func(currency string, day int64) reference.Conversion) *event.Fact {
	if c == nil {
		return f
	}
	one := NewDayConversion(f)
	if known := c.FindDay(&one); known != nil {
		return scaleFact(f, known.Rate)
	}
	if c.Home == "" || f.Currency == c.Home || one.Day <= c.LastEarlierDay {
		return f
	}
	return scaleFact(f, findRate(one.Currency, one.Day))
}

// scaleFact returns a copy of a fact with its amounts converted.
func scaleFact(f *event.Fact, rate reference.Conversion) *event.Fact {
	scaled := *f
	scaled.Amount, scaled.Items = rate.Apply(f.Amount), slices.Clone(f.Items)
	for i := range scaled.Items {
		scaled.Items[i].Amount = rate.Apply(f.Items[i].Amount)
	}
	return &scaled
}

// LacksRates reports whether any amounts wait for their rate.
func (c *Conversions) LacksRates() bool {
	return slices.ContainsFunc(c.Days, func(d DayConversion) bool { return !d.Rate.IsKnown() })
}

// HoldAmounts makes the entry keep a fact's amounts until their rate comes.
func (d *DayConversion) HoldAmounts(f *event.Fact, r *ValueRules) {
	unconverted := &r.delta
	unconverted.setToFact(f, r.level)
	d.Spent, d.Returned, d.Refunded = unconverted.Spent, unconverted.Returned, unconverted.FirstRefund
	for i := range unconverted.Purchases {
		d.Discounted = saturatingAdd(d.Discounted, unconverted.Purchases[i].Discounted)
		d.NonStockSpent = saturatingAdd(d.NonStockSpent, unconverted.Purchases[i].NonStockSpent)
	}
}

// ReleaseAmounts empties an entry that has got its rate. It adds to late what p lacks, to which the entry's
// facts were added without their amounts.
func (d *DayConversion) ReleaseAmounts(level uint8, p, late *PartialProfile) {
	most := state.Decimal(math.MaxInt64 / 2) // they are sums over a day, and one is subtracted from another
	if level < feature.WideSums {
		most = event.MaxAmount
	}
	amounts := d.takeAmounts(p, most)
	if level >= feature.EarnedValue && len(amounts.Weeks) > 0 && amounts.Weeks[0].Exchanged != 0 {
		amounts.Weeks[0].ExchangeDays = 1 << (d.Day % daysPerWeek) // the facts have added their units already
	}
	late.mergePartial(amounts)
}

// takeAmounts empties the entry, and returns its converted amounts as a partial that fits the days and brands of p.
func (d *DayConversion) takeAmounts(p *PartialProfile, most state.Decimal) *PartialProfile {
	spent, refunded := d.Rate.ApplyUpTo(d.Spent, most), d.Rate.ApplyUpTo(d.Refunded, most)
	discounted, nonStock := d.Rate.ApplyUpTo(d.Discounted, most), d.Rate.ApplyUpTo(d.NonStockSpent, most)
	late := &PartialProfile{Spent: spent, Returned: d.Rate.ApplyUpTo(d.Returned, most)}
	if spent != 0 && slices.ContainsFunc(p.Days, func(x Days) bool { return x.countBetween(d.Day, d.Day+1) > 0 }) { // else a discount was taken back
		late.Days, late.FirstSpent = []Days{daysWith(d.Day)}, spent
	}
	if refunded != 0 {
		late.FirstRefundDay, late.FirstRefund = state.Time(d.Day)*state.Day, refunded
	}
	if spent != 0 || late.Returned != 0 {
		late.Weeks = []Week{{Week: d.Day / daysPerWeek, Spent: spent, Refunded: refunded,
			Exchanged: late.Returned - refunded, Discounted: discounted, NonStockSpent: nonStock}}
	}
	// Only a day's sum of its purchases' amounts is ever read, so any of its brands can carry them.
	if i := slices.IndexFunc(p.Purchases, func(x Purchase) bool { return x.Day == d.Day }); i >= 0 {
		late.Purchases = []Purchase{{Day: d.Day, Brand: p.Purchases[i].Brand, Spent: spent, Refunded: refunded,
			Discounted: discounted, NonStockSpent: nonStock}}
	}
	d.Spent, d.Returned, d.Refunded, d.Discounted, d.NonStockSpent = 0, 0, 0, 0, 0
	return late
}
