package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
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
}

func (d *DayConversion) compareKey(o *DayConversion) int {
	return cmp.Or(cmp.Compare(d.Day, o.Day), cmp.Compare(d.Currency, o.Currency))
}

func (d *DayConversion) mergeFrom(o *DayConversion) {
	d.Spent, d.Returned, d.Refunded = saturatingAdd(d.Spent, o.Spent), saturatingAdd(d.Returned, o.Returned), saturatingAdd(d.Refunded, o.Refunded)
}

func hasRate(d DayConversion) bool   { return d.Rate.IsKnown() }
func lacksRate(d DayConversion) bool { return !d.Rate.IsKnown() }

const (
	// maxConversions is how many entries are kept. Those that lack a rate are never dropped.
	maxConversions = 128
	// firstRateCheck lets a rate that came with the purchase reach every group before it is called missing.
	firstRateCheck    = state.Minute
	rateCheckInterval = state.Hour
)

// kindRatesDue is no fact about the person: it makes the home look for the rates that an identifier lacks.
const kindRatesDue = "exchange_rate.due"

// findConversions returns nil for an identifier that has none.
func (v *view) findConversions(key string) *Conversions {
	if v.o.conversions.Count(v.r) == 0 { // unlike a read, this is not work in a large home
		return nil
	}
	return v.o.conversions.Stored(v.r, key)
}

// convertFact returns a fact that is about to be added, with its amounts in the home currency. If the
// rate is missing they are zero, and wait in the identifier's [Conversions].
func (tx *txn) convertFact(key string, f *event.Fact) *event.Fact {
	home := tx.rules.Currency
	if d, _, _ := engagementOf(f.Kind); d != bought && !isRefund(f) {
		return f
	}
	stored := tx.findConversions(key)
	if stored == nil && home == "" {
		return f
	}
	all := *cmp.Or(stored, &Conversions{})
	if all.Home != home {
		if p := tx.readPartial(key); p != nil {
			_, _, all.LastEarlierDay = countDays(p.Days)
		}
		all.Home = home
		tx.o.conversions.Set(tx.c, key, all)
	}
	one := DayConversion{Day: dayOf(cmp.Or(f.Ordered, f.Time)), Currency: f.Currency}
	switch i, known := findEntry(all.Days, &one); {
	case known && hasRate(all.Days[i]):
		return scaleFact(f, all.Days[i].Rate)
	case known:
	case home == "" || f.Currency == home, f.Ordered != 0 && one.Day <= all.LastEarlierDay:
		return f
	default:
		if one.Rate = tx.findRate(&one); lacksRate(one) {
			tx.o.ratesTimer.Set(tx.c, key, tx.c.LogTime()+firstRateCheck)
		}
	}
	if unconverted := &tx.rules.delta; lacksRate(one) {
		unconverted.setToFact(f)
		one.Spent, one.Returned, one.Refunded = unconverted.Spent, unconverted.Returned, unconverted.FirstRefund
	}
	all.Days = addEntry(cloneToGrow(all.Days, 1), one)
	if oldest := slices.IndexFunc(all.Days, hasRate); len(all.Days) > maxConversions && oldest >= 0 {
		all.Days, all.LastEarlierDay = slices.Delete(all.Days, oldest, oldest+1), 0 // having no entry no longer means face value
	}
	tx.o.conversions.Set(tx.c, key, all)
	return scaleFact(f, one.Rate)
}

// findRate returns the rate of an entry's day. Without a home currency all amounts count at face value.
func (tx *txn) findRate(d *DayConversion) reference.Conversion {
	return reference.FindConversion(tx.c, tx.o.ExchangeRates, d.Currency, cmp.Or(tx.rules.Currency, d.Currency), state.Time(d.Day)*state.Day)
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

// checkRates is the timer of an identifier that lacks rates. It takes a message's way, because in a large
// home it must wait its turn.
func (o *Operator) checkRates(c operators.Context, key string) error {
	return o.handleMessage(c, &event.MemberUpdated{Identifier: key, Move: o.members.Stored(c, key).Moves, Fact: &event.Fact{Kind: kindRatesDue}})
}

// convertWaiting adds the amounts whose rates have come, and reports the rates that are still missing.
func (tx *txn) convertWaiting(key string, m *Member) {
	all, _ := tx.o.conversions.Get(tx.c, key)
	all.Days = slices.Clone(all.Days)
	var late PartialProfile
	var missing []string
	converted := false
	for i := range all.Days {
		d := &all.Days[i]
		if hasRate(*d) {
			continue
		}
		if d.Rate = tx.findRate(d); hasRate(*d) {
			late.mergePartial(d.takeAmounts(tx.readPartial(key)))
			converted = true
		} else if !slices.Contains(missing, d.Currency) { // a rate for the earliest day holds for the later ones
			missing = append(missing, d.Currency)
			e := &event.ExchangeRateMissing{Base: tx.rules.Currency, Currency: d.Currency, Day: reference.FormatDay(d.Day)}
			if !operators.IsImport(tx.c) {
				tx.o.RateMissing.Emit(tx.c, reference.MissingRateKey(e), e)
			}
		}
	}
	if len(missing) > 0 {
		tx.o.ratesTimer.Set(tx.c, key, tx.c.LogTime()+rateCheckInterval)
	}
	if !converted {
		return
	}
	tx.o.conversions.Set(tx.c, key, all)
	h, p := *tx.findHistory(key), PartialProfile{}
	p.unpack(h.Partial)
	p.addWithoutGoods(&late)
	h.Partial = string(p.pack(nil))
	tx.o.histories.Put(tx.c, key, &h)
	if tx.large != nil {
		tx.addToTotal(m.Customer, &late)
	}
	tx.publishCustomer(tx.customerID(m.Customer), false, nil)
}

// takeAmounts empties an entry that has got its rate. It returns what p lacks, to which the entry's facts
// were added without their amounts.
func (d *DayConversion) takeAmounts(p *PartialProfile) *PartialProfile {
	spent, refunded := d.Rate.Apply(d.Spent), d.Rate.Apply(d.Refunded)
	late := &PartialProfile{Spent: spent, Returned: d.Rate.Apply(d.Returned)}
	if spent != 0 && slices.ContainsFunc(p.Days, func(x Days) bool { return x.countBetween(d.Day, d.Day+1) > 0 }) { // else a discount was taken back
		late.Days, late.FirstSpent = []Days{daysWith(d.Day)}, spent
	}
	if refunded != 0 {
		late.FirstRefundDay, late.FirstRefund = state.Time(d.Day)*state.Day, refunded
	}
	if spent != 0 || late.Returned != 0 {
		late.Weeks = []Week{{Week: d.Day / daysPerWeek, Spent: spent, Refunded: refunded, Exchanged: late.Returned - refunded}}
	}
	// Only a day's sum of its purchases' amounts is ever read, so any of its brands can carry them.
	if i := slices.IndexFunc(p.Purchases, func(x Purchase) bool { return x.Day == d.Day }); i >= 0 {
		late.Purchases = []Purchase{{Day: d.Day, Brand: p.Purchases[i].Brand, Spent: spent, Refunded: refunded}}
	}
	d.Spent, d.Returned, d.Refunded = 0, 0, 0
	return late
}

// takeConversions deletes and returns an identifier's conversions, or nil.
func (tx *txn) takeConversions(key string) *Conversions {
	all := tx.findConversions(key)
	if all != nil {
		tx.o.conversions.Delete(tx.c, key)
		tx.o.ratesTimer.Clear(tx.c, key)
	}
	return all
}

func (o *Operator) storeConversions(c operators.Context, key string, all *Conversions) {
	if o.conversions.Set(c, key, *all); slices.ContainsFunc(all.Days, lacksRate) {
		o.ratesTimer.Set(c, key, c.LogTime()+firstRateCheck)
	}
}
