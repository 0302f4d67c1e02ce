package event

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ExchangeRate ("exchange_rate") sets the exchange rate between two currencies, effective from a date.
type ExchangeRate struct {
	_ operators.Input `type:"exchange_rate"`

	Base     string `v:"base" privacy:"shown" rules:"id,currency"`     // the base currency
	Currency string `v:"currency" privacy:"shown" rules:"id,currency"` // the quote currency
	// The effective date, such as `2026-11-20`. The rate applies from 00:00 UTC until the currency pair's next rate.
	Day     string        `v:"day" privacy:"shown" rules:"id"`
	Rate    state.Decimal `v:"rate" privacy:"shown"` // units of `currency` for one unit of `base`, above 0 and at most 10,000,000,000; required unless `deleted` is true
	Deleted bool          `v:"deleted"`              // true deletes the record
}

// ExchangeRateMissing ("exchange_rate.missing") reports that purchases cannot be converted to the home currency until
// you send an exchange rate.
type ExchangeRateMissing struct {
	Base     string `v:"base"`     // the home currency of the value policy
	Currency string `v:"currency"` // the currency of the purchases
	Day      string `v:"day"`      // the purchase date in UTC. Send a rate for this date or earlier
}
