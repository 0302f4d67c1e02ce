package reference_test

import (
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// rateTable is a reader of nothing but exchange rates. It counts the rows that it hands out.
type rateTable struct {
	operators.Reader
	rows  map[string]*event.ExchangeRate
	reads int
}

func (t *rateTable) addRate(base, currency string, day int64, rate state.Decimal) {
	t.rows[reference.FormatRateRow(base, currency, day)] = &event.ExchangeRate{Base: base, Currency: currency, Day: reference.FormatDay(day), Rate: rate}
}

func (t *rateTable) ScanBroadcast(_ *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	for _, row := range slices.Sorted(maps.Keys(t.rows)) {
		if strings.HasPrefix(row, prefix) && row >= from {
			if t.reads++; !fn(row, t.rows[row]) {
				return
			}
		}
	}
}

func TestConvert(t *testing.T) {
	const one, unknown = state.One, state.Decimal(math.MinInt64)
	table := &rateTable{rows: map[string]*event.ExchangeRate{}}
	for day := int64(100); day < 400; day++ {
		table.addRate("EUR", "JPY", day, state.Decimal(day)*one)
	}
	table.addRate("EUR", "USD", 100, 2*one)
	table.addRate("USD", "JPY", 150, 10*one)
	table.addRate("EUR", "USD", 200, 4*one)
	table.addRate("USD", "EUR", 300, one/5)
	table.addRate("CHF", "GBP", -1, 1)
	table.addRate("CHF", "IRR", -1, event.MaxAmount)
	for _, c := range []struct {
		name     string
		amount   state.Decimal
		from, to string
		day      int64
		want     state.Decimal
	}{
		{"as quoted", 10 * one, "EUR", "JPY", 150, 1500 * one},
		{"the other way", 1500 * one, "JPY", "EUR", 150, 10 * one},
		{"after the last rate", one, "EUR", "JPY", 9000, 399 * one},
		{"before the first rate", one, "EUR", "JPY", 99, unknown},
		{"cross rate", one, "USD", "JPY", 120, 60 * one},
		{"a pair that is newer than the cross rate", one, "USD", "JPY", 199, 10 * one},
		{"a cross rate that is newer than the pair", 50 * one, "JPY", "USD", 200, one},
		{"the newer of two directions", one, "EUR", "USD", 300, 5 * one},
		{"no common base", one, "GBP", "EUR", 300, unknown},
		{"a half", 1, "USD", "EUR", 100, 1},
		{"a negative half", -1, "USD", "EUR", 100, -1},
		{"too large", event.MaxAmount, "GBP", "IRR", 0, event.MaxAmount},
		{"too large and negative", math.MinInt64, "GBP", "IRR", 0, -event.MaxAmount},
		{"the smallest rate", event.MaxAmount, "IRR", "GBP", 0, 1},
		{"one currency", one, "SEK", "SEK", 0, one},
	} {
		for _, at := range []state.Time{state.Time(c.day) * state.Day, state.Time(c.day+1)*state.Day - 1} {
			table.reads = 0
			got, known := reference.Convert(table, operators.Broadcast[event.ExchangeRate]{ReadPort: &operators.ReadPort{}}, c.amount, c.from, c.to, at)
			if known != (c.want != unknown) || known && got != c.want {
				t.Errorf("%s: Convert(%s %s to %s at %s) = %s, %t; want %s", c.name, c.amount, c.from, c.to, at, got, known, c.want)
			}
			if table.reads > 6 || c.from == c.to && table.reads > 0 {
				t.Errorf("%s: read %d rates", c.name, table.reads)
			}
		}
	}
}
