package reference

import (
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// Without a home currency, customer value adds up amounts at face value. That is right only while all customers pay in
// one currency, which no single customer's rows can tell. So one key collects the currencies, and broadcasts them. A
// purchase sends a message only if the broadcast lacks its currency.

// CurrenciesKey is the key that collects the currencies, and the row of their broadcast.
const CurrenciesKey = "currencies"

// CurrencyUsed ("currency.used", customer → [CurrenciesKey]) reports the currency of a purchase.
type CurrencyUsed struct {
	Currency        string `v:"currency"`
	HasHomeCurrency bool   `v:"has_home_currency"` // the value policy has one, so nothing is counted at face value
}

// UnconvertedCurrencies are the currencies in which customers have paid while there was no home currency.
type UnconvertedCurrencies struct {
	Currencies []string `v:"currencies"` // sorted; one more than maxAlertNames stands for all others
}

// IsChangedBy reports whether a purchase's currency must be reported. u is nil if there is no such currency.
func (u *UnconvertedCurrencies) IsChangedBy(e CurrencyUsed) bool {
	switch {
	case e.HasHomeCurrency:
		return u != nil
	case e.Currency == "":
		return false
	}
	return u == nil || len(u.Currencies) <= maxAlertNames && !slices.Contains(u.Currencies, e.Currency)
}

// noteCurrency reads its own row, because its broadcast may not have come back yet.
func (o *Operator) noteCurrency(c operators.Context, e *CurrencyUsed) error {
	if !o.currencies.Stored(c, "").IsChangedBy(*e) {
		return nil
	}
	if e.HasHomeCurrency {
		o.currencies.Delete(c, "")
		o.Unconverted.Withdraw(c, CurrenciesKey)
		return o.checkCurrencies(c, "")
	}
	used, _ := o.currencies.Get(c, "")
	used.Currencies = append(slices.Clone(used.Currencies), e.Currency)
	slices.Sort(used.Currencies)
	o.currencies.Set(c, "", used)
	o.Unconverted.Publish(c, CurrenciesKey, used)
	return o.checkCurrencies(c, "")
}

// checkCurrencies raises, renews or withdraws the alert. Its texts are stored, so other words need a feature level once
// this one is released.
func (o *Operator) checkCurrencies(c operators.Context, _ string) error {
	a := event.MasterDataAlert{Kind: event.AlertMixedCurrencies, Subject: "value"}
	if used, _ := o.currencies.Get(c, ""); len(used.Currencies) > 1 {
		const format = "customers have paid in %s, but the value policy has no home currency; " +
			"amounts are added without conversion, so customer values and tiers can be wrong"
		a.Names, a.Detail = used.Currencies, fmt.Sprintf(format, joinNames(used.Currencies))
		a.Remedy = "send exchange rates, and then set currency in the value policy"
		o.currencyCheck.Set(c, "", c.LogTime()+codeRecheck)
	}
	o.reportFault(c, a)
	return nil
}
