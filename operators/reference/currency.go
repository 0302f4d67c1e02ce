package reference

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Without a home currency, customer value adds up amounts at face value. That is right only while all customers pay in
// one currency, which no single customer's rows can tell. So one key collects the currencies, and broadcasts them. A
// purchase sends a message only if the broadcast lacks its currency, or if the last report is a week old.

// CurrenciesKey is the key that collects the currencies, and the row of their broadcast.
const CurrenciesKey = "currencies"

// CurrencyUsed ("currency.used", customer → [CurrenciesKey]) reports the currency of a purchase.
type CurrencyUsed struct {
	Currency        string `v:"currency"`
	HasHomeCurrency bool   `v:"has_home_currency"` // the value policy has one, so nothing is counted at face value
}

// A currency that is no longer reported expires, so that one mistyped currency does not keep the alert open.
const currencyRenewal, currencyExpiry = 7 * state.Day, 35 * state.Day

// UnconvertedCurrencies are the currencies in which customers have lately paid while there was no home currency.
type UnconvertedCurrencies struct {
	Currencies []ReportedCurrency `v:"currencies"` // sorted; one more than maxAlertNames stands for all others
}

// ReportedCurrency is a currency, and the log time of its last report.
type ReportedCurrency struct {
	Currency string     `v:"currency"`
	Reported state.Time `v:"reported"`
}

// IsChangedBy reports whether a purchase's currency must be reported. u is nil if there is no such currency.
func (u *UnconvertedCurrencies) IsChangedBy(e CurrencyUsed, now state.Time) bool {
	switch {
	case e.HasHomeCurrency:
		return u != nil
	case e.Currency == "":
		return false
	case u == nil:
		return true
	}
	for i := range u.Currencies {
		if known := &u.Currencies[i]; known.Currency == e.Currency {
			return now-known.Reported >= currencyRenewal
		}
	}
	return len(u.Currencies) <= maxAlertNames
}

// noteCurrency reads its own row, because its broadcast may not have come back yet.
func (o *Operator) noteCurrency(c operators.Context, e *CurrencyUsed) error {
	if !o.currencies.Stored(c, "").IsChangedBy(*e, c.LogTime()) {
		return nil
	}
	var list []ReportedCurrency
	if !e.HasHomeCurrency {
		used, _ := o.currencies.Get(c, "")
		list = slices.DeleteFunc(slices.Clone(used.Currencies), func(x ReportedCurrency) bool {
			return x.Currency == e.Currency
		})
		list = append(list, ReportedCurrency{Currency: e.Currency, Reported: c.LogTime()})
		slices.SortFunc(list, func(a, b ReportedCurrency) int { return strings.Compare(a.Currency, b.Currency) })
	}
	o.storeCurrencies(c, list)
	return o.checkCurrencies(c, "")
}

func (o *Operator) storeCurrencies(c operators.Context, list []ReportedCurrency) {
	if len(list) == 0 {
		o.currencies.Delete(c, "")
		o.Unconverted.Withdraw(c, CurrenciesKey)
		return
	}
	o.currencies.Set(c, "", UnconvertedCurrencies{Currencies: list})
	o.Unconverted.Publish(c, CurrenciesKey, UnconvertedCurrencies{Currencies: list})
}

// expireCurrencies drops the currencies that are no longer reported, and returns the names of the others.
func (o *Operator) expireCurrencies(c operators.Context) (names []string) {
	used, _ := o.currencies.Get(c, "")
	var current []ReportedCurrency
	for _, x := range used.Currencies {
		if c.LogTime()-x.Reported < currencyExpiry {
			current, names = append(current, x), append(names, x.Currency)
		}
	}
	if len(current) < len(used.Currencies) {
		o.storeCurrencies(c, current)
	}
	return names
}

// checkCurrencies raises, renews or withdraws the alert. Its texts are stored, so other words need a feature level once
// this one is released.
func (o *Operator) checkCurrencies(c operators.Context, _ string) error {
	a := event.MasterDataAlert{Kind: event.AlertMixedCurrencies, Subject: "value"}
	if names := o.expireCurrencies(c); len(names) > 1 {
		const format = "customers have paid in %s, but the value policy has no home currency; " +
			"amounts are added without conversion, so customer values and tiers can be wrong"
		a.Names, a.Detail = names, fmt.Sprintf(format, joinNames(names))
		a.Remedy = "send exchange rates, and then set currency in the value policy; " +
			"amounts that were already counted at face value stay as they are"
		o.currencyCheck.Set(c, "", c.LogTime()+codeRecheck)
	}
	o.reportFault(c, a)
	return nil
}
