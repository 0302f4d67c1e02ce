package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ExchangeRate ("exchange_rate") is the rate between two currencies from a day on, quoted as central banks do.
type ExchangeRate struct {
	_ operators.Input `type:"exchange_rate"`

	Base     string        `v:"base" privacy:"shown" rules:"id,currency"`     // the currency of which one unit is quoted
	Currency string        `v:"currency" privacy:"shown" rules:"id,currency"` // the currency in which it is quoted
	Day      string        `v:"day" privacy:"shown" rules:"id"`               // a date such as `2026-11-20`. The rate holds from 00:00 UTC on that day until the pair's next rate
	Rate     state.Decimal `v:"rate" privacy:"shown"`                         // units of `currency` for one unit of `base`, above 0 and at most 10,000,000,000; required unless `deleted` is true
	Deleted  bool          `v:"deleted"`                                      // true deletes the reference record
}

// ExchangeRateMissing ("exchange_rate.missing") says that purchases wait for a rate to the home currency.
type ExchangeRateMissing struct {
	Base     string `v:"base"`     // the home currency of the value policy
	Currency string `v:"currency"` // of the purchases
	Day      string `v:"day"`      // the day of a purchase, in UTC; a rate of this day or an earlier one is needed
}
