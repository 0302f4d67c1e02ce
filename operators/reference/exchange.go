package reference

import (
	"math"
	"math/bits"

	"anabranch.dev/internal/lib/timezone"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// ExchangeRateKey is the key of a pair's rate on one day.
func ExchangeRateKey(e *event.ExchangeRate) string {
	return "exchange_rate/" + e.Base + "/" + e.Currency + "/" + e.Day
}

// FormatRateRow sorts a pair's rates from the latest day to the earliest, so that the first row at or
// after that of a day is the rate that holds on it. A currency's pairs are next to each other.
func FormatRateRow(base, currency string, day int64) string {
	return currency + "/" + base + "/" + operators.RowNumber(math.MaxInt64-uint64(day))
}

func (o *Operator) updateExchangeRate(c operators.Context, e *event.ExchangeRate) error {
	for _, currency := range [...]string{e.Base, e.Currency} {
		if err := event.CheckCurrency(currency); err != nil {
			return err
		}
	}
	day, isDate := ParseDay(e.Day)
	if !isDate {
		return rejectInvalid("exchange rate: day %q, want a date such as 2026-11-20", e.Day)
	}
	_, err := publishLatest(o, c, o.ExchangeRates, FormatRateRow(e.Base, e.Currency, day), e, e.Deleted, checkExchangeRate)
	return err
}

func checkExchangeRate(e *event.ExchangeRate) error {
	if e.Base == e.Currency {
		return rejectInvalid("exchange rate: base and currency are both %s", operators.Public(e.Base))
	}
	if e.Rate <= 0 || e.Rate > event.MaxAmount {
		return rejectInvalid("exchange rate: rate %s, want above 0 and at most %s", e.Rate, event.MaxAmount)
	}
	return nil
}

// Convert returns an amount in another currency at the rates that hold at a time, and whether there are such rates.
func Convert(r operators.Reader, rates operators.Broadcast[event.ExchangeRate], amount state.Decimal, from, to string, at state.Time) (converted state.Decimal, known bool) {
	if from == to {
		return amount, true
	}
	c := FindConversion(r, rates, from, to, at)
	return c.Apply(amount), c.IsKnown()
}

// Conversion says that Source units of one currency are worth Target units of another. It is zero if that is not known.
type Conversion struct {
	Source state.Decimal `v:"source"`
	Target state.Decimal `v:"target"`
}

// IsKnown reports whether rates were found.
func (c Conversion) IsKnown() bool { return c.Source != 0 }

// FindConversion returns the conversion that holds at a time. A pair serves both directions, and two pairs with
// one base give the cross rate. Of several ways it takes the one whose older rate is the most recent, and
// among those a single pair before a cross rate.
func FindConversion(r operators.Reader, rates operators.Broadcast[event.ExchangeRate], from, to string, at state.Time) (found Conversion) {
	day, freshest := timezone.FloorDiv(int64(at), int64(state.Day)), ""
	tryBase := func(base string) {
		source, target := findRate(r, rates, base, from, day), findRate(r, rates, base, to, day)
		if since := min(source.Day, target.Day); since > freshest {
			found, freshest = Conversion{source.Rate, target.Rate}, since
		}
	}
	tryBase(from)
	tryBase(to)
	for e := rates.Seek(r, from+"/", from+"/"); e != nil; e = rates.Seek(r, from+"/", from+"/"+e.Base+"0") { // "0" follows "/"
		if e.Base != to {
			tryBase(e.Base)
		}
	}
	return found
}

// findRate returns the rate of a pair that holds on a day. Its Day is empty if there is none, and later than
// any date if the pair is one currency.
func findRate(r operators.Reader, rates operators.Broadcast[event.ExchangeRate], base, currency string, day int64) event.ExchangeRate {
	if base == currency {
		return event.ExchangeRate{Rate: state.One, Day: "always"}
	}
	if e := rates.Seek(r, currency+"/"+base+"/", FormatRateRow(base, currency, day)); e != nil {
		return *e
	}
	return event.ExchangeRate{}
}

// Apply converts an amount in 128 bits. It rounds to the nearest millionth, halves away from zero, and stops at
// ±[event.MaxAmount]. A conversion that is not known gives 0.
func (c Conversion) Apply(amount state.Decimal) state.Decimal {
	return c.ApplyUpTo(amount, event.MaxAmount)
}

// ApplyUpTo is [Conversion.Apply] for an amount that may be more than one document is worth. It stops at ±most.
func (c Conversion) ApplyUpTo(amount, most state.Decimal) state.Decimal {
	if !c.IsKnown() {
		return 0
	}
	high, low := bits.Mul64(uint64(abs(amount)), uint64(c.Target))
	low, carry := bits.Add64(low, uint64(c.Source)/2, 0)
	scaled := uint64(most)
	if high += carry; high < uint64(c.Source) {
		quotient, _ := bits.Div64(high, low, uint64(c.Source))
		scaled = min(scaled, quotient)
	}
	if amount < 0 {
		return -state.Decimal(scaled)
	}
	return state.Decimal(scaled)
}

// MissingRateKey is the key of a pair of currencies.
func MissingRateKey(e *event.ExchangeRateMissing) string {
	return "exchange_rate/" + e.Base + "/" + e.Currency
}

// RateAlert is the last alert about a pair's missing rate.
type RateAlert struct {
	Day    string     `v:"day"`
	Raised state.Time `v:"raised"` // log time
}

// alertMissingRate raises a pair's alert once in 24 hours, and at once for an earlier day than the last one named.
func (o *Operator) alertMissingRate(c operators.Context, e *event.ExchangeRateMissing) error {
	if last, known := o.rateAlerts.Get(c, ""); !known || e.Day < last.Day || c.LogTime() >= last.Raised+state.Day {
		o.rateAlerts.Set(c, "", RateAlert{Day: e.Day, Raised: c.LogTime()})
		o.RateAlert.Emit(c, e.Base+"/"+e.Currency, e)
	}
	return nil
}
