package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// currencyConverter converts the amounts of facts to the home currency; see [profile.Conversions]. A fact whose
// rate is missing counts at once, but without its amounts. They follow when a timer finds the rate.
type currencyConverter struct {
	*call
	histories *historyStore
	totals    *runningTotals

	rateMissing   operators.Out[event.ExchangeRateMissing]
	currencyUsed  operators.Out[reference.CurrencyUsed]
	unconverted   operators.Broadcast[reference.UnconvertedCurrencies]
	ratesTimer    operators.Timer
	exchangeRates operators.Broadcast[event.ExchangeRate]
	conversions   operators.Table[profile.Conversions]
}

const (
	// firstRateCheck lets a rate that came with the purchase reach every group before it is called missing.
	firstRateCheck    = state.Minute
	rateCheckInterval = state.Hour
)

// kindRatesDue is no fact about the person: it makes the home look for the rates that an identifier lacks.
const kindRatesDue = "exchange_rate.due"

// findConversions returns nil for an identifier that has none.
func (cv *currencyConverter) findConversions(key string) *profile.Conversions {
	if cv.conversions.Count(cv.r) == 0 { // unlike a read, this is not work in a large home
		return nil
	}
	return cv.conversions.Stored(cv.r, key)
}

// convertFact returns a fact that is about to be added, with its amounts in the home currency. If the
// rate is missing they are zero, and wait in the identifier's [profile.Conversions].
func (cv *currencyConverter) convertFact(key string, f *event.Fact) *event.Fact {
	home := cv.policies.value.Currency
	if !profile.IsPurchaseOrRefund(f) {
		return f
	}
	if cv.c.Level() >= feature.EarnedValue {
		cv.reportCurrency(f.Currency)
	}
	stored := cv.findConversions(key)
	if stored == nil && home == "" {
		return f
	}
	all := *cmp.Or(stored, &profile.Conversions{})
	if all.Home != home {
		if p := cv.histories.readPartial(key); p != nil {
			_, all.LastEarlierDay = p.CountPurchaseDays()
		}
		all.Home = home
		cv.conversions.Set(cv.c, key, all)
	}
	converted := all.ConvertFact(f, cv.policies.value, cv.findRate)
	if converted.BeginsWait {
		cv.ratesTimer.Set(cv.c, key, cv.c.LogTime()+firstRateCheck)
	}
	if converted.HasChanged {
		operators.CountForgotten(cv.c, "conversion_days", converted.DroppedDays)
		cv.conversions.Set(cv.c, key, all)
	}
	return converted.Fact
}

// reportCurrency sends what the alert about mixed currencies needs to know, unless that is known already.
func (cv *currencyConverter) reportCurrency(currency string) {
	used := reference.CurrencyUsed{Currency: currency, HasHomeCurrency: cv.policies.value.Currency != ""}
	if cv.unconverted.Get(cv.r, reference.CurrenciesKey).IsChangedBy(used, cv.c.LogTime()) {
		cv.currencyUsed.Emit(cv.c, reference.CurrenciesKey, new(used))
	}
}

// findRate returns the rate of a day. Without a home currency all amounts count at face value.
func (cv *currencyConverter) findRate(currency string, day int64) reference.Conversion {
	return reference.FindConversion(cv.r, cv.exchangeRates, currency, cmp.Or(cv.policies.value.Currency, currency), state.Time(day)*state.Day)
}

// maxLineUnits is where a conversion and a profile stop counting.
//
// Limit (customers): Amount that one line adds to a customer's spending, in the home currency.
// Beyond (forgets large_amounts): The amount is capped. A product view or cart above the limit counts without an
// amount.
const maxLineUnits = 10_000_000_000

// countLargeAmounts counts the lines of a converted fact that have reached [maxLineUnits].
func countLargeAmounts(r operators.Reader, f *event.Fact) {
	isLarge := func(amount state.Decimal) bool { return max(amount, -amount) >= maxLineUnits*state.One }
	if !isLarge(f.Amount) { // most facts need no look at their lines
		return
	}
	for item := range f.Goods {
		if isLarge(item.Amount) {
			operators.CountForgotten(r, "large_amounts", 1)
		}
	}
}

// checkRates is the timer of an identifier that lacks rates. It takes a message's way, because in a large
// home it must wait its turn.
func (o *Operator) checkRates(c operators.Context, key string) error {
	return o.handleMessage(c, &event.MemberUpdated{Identifier: key, Move: o.members.Stored(c, key).Moves, Fact: &event.Fact{Kind: kindRatesDue}})
}

// convertWaiting adds the amounts whose rates have come, and reports the rates that are still missing.
// It returns whether it has added any.
func (cv *currencyConverter) convertWaiting(key string, m *Member) (converted bool) {
	all, _ := cv.conversions.Get(cv.c, key)
	all.Days = slices.Clone(all.Days)
	var late profile.PartialProfile
	var missing []string
	for i := range all.Days {
		d := &all.Days[i]
		if d.Rate.IsKnown() {
			continue
		}
		d.Rate = cv.findRate(d.Currency, d.Day)
		if d.Rate.IsKnown() {
			d.ReleaseAmounts(cv.c.Level(), cv.histories.readPartial(key), &late)
			converted = true
		} else if !slices.Contains(missing, d.Currency) { // a rate for the earliest day holds for the later ones
			missing = append(missing, d.Currency)
			e := &event.ExchangeRateMissing{Base: cv.policies.value.Currency, Currency: d.Currency, Day: reference.FormatDay(d.Day)}
			if !operators.IsImport(cv.c) {
				cv.rateMissing.Emit(cv.c, reference.MissingRateKey(e), e)
			}
		}
	}
	if len(missing) > 0 {
		cv.ratesTimer.Set(cv.c, key, cv.c.LogTime()+rateCheckInterval)
	}
	if !converted {
		return false
	}
	cv.conversions.Set(cv.c, key, all)
	cv.histories.amendPartial(key, &late)
	if cv.large != nil {
		cv.totals.addToTotal(m.Customer, &late)
	}
	return true
}

// takeConversions deletes and returns an identifier's conversions, or nil.
func (cv *currencyConverter) takeConversions(key string) *profile.Conversions {
	all := cv.findConversions(key)
	if all != nil {
		cv.conversions.Delete(cv.c, key)
		cv.ratesTimer.Clear(cv.c, key)
	}
	return all
}

// storeConversions stores what takeConversions has returned, and resumes the search for missing rates.
func (cv *currencyConverter) storeConversions(key string, all *profile.Conversions) {
	cv.conversions.Set(cv.c, key, *all)
	if all.LacksRates() {
		cv.ratesTimer.Set(cv.c, key, cv.c.LogTime()+firstRateCheck)
	}
}
