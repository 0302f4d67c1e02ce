package report

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// openDealer opens a shop that counts and credits its sales, each of which is worth the most that one may be.
func openDealer(t *testing.T, level uint64) (s *shop, sell func(receipts int)) {
	s = openShopAt(t, level)
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	s.send("policy.published", `"name":%q,"credit":{"enabled":true,"split":{"originator":"1"},"media_by":"medium","media_model":"last"}`, policy.NameCredit)
	sold := 0
	return s, func(receipts int) {
		for range receipts {
			sold++
			s.send("sale.completed", `"receipt":"%d","channel":"own_store","location":"shop","currency":"VND","lines":[{"line":1,"sku":"car","quantity":1,"unit_price":"10000000000"}]`, sold)
		}
	}
}

func (s *shop) expectAnswer(stage, query, key string, q state.Visitable, want ...string) {
	s.t.Helper()
	answer, err := s.Query(stage, query, key, q)
	check(s.t, err)
	text, err := wire.MarshalJSON(answer)
	check(s.t, err)
	for _, part := range want {
		if !strings.Contains(string(text), part) {
			s.t.Errorf("%s of %s = %s; want %s", query, key, text, part)
		}
	}
}

// The sums begin at the level before, and pass 9.2 trillion within a day.
func TestSumsOfMoneyDoNotWrap(t *testing.T) {
	s, sell := openDealer(t, feature.WideSums-1)
	sell(500)
	check(t, s.Raise(feature.WideSums))
	sell(1400)
	const day = `"19000000000000.00"`
	s.expectAnswer("totals", "totals", "VND", &statistics.TotalsQuestion{}, `"amount":`+day)
	s.expectAnswer("account", "account", credit.AccountSales, &credit.AccountQuestion{Daily: true}, `"amount":`+day, `"offline":`+day, `"originator":`+day)
	rows := 0
	check(t, s.Rows("statistics", "sales/20000/shop", func(*state.Table, string, state.Visitable) { rows++ }))
	if rows != 2 {
		t.Errorf("the day has %d rows; want only the two of the earlier level", rows)
	}

	_, err := s.Step(state.Day)
	check(t, err)
	sell(1)
	s.expectAnswer("account", "account", credit.AccountSales, &credit.AccountQuestion{}, `"from":"2024-10-04","to":"2024-10-05","currency":"VND","amount":"19010000000000.00"`)
	s.expectSums(Question{Measure: "sales-by-origin"}, "[[shop VND 1901 19010000000000.00]]")
	if got, want := fmt.Sprint(s.compute(s.copyStages("account"), Question{Measure: "credits", By: []string{Total}}).Rows), "[[VND 19010000000000.00]]"; got != want {
		t.Errorf("credits = %s; want %s", got, want)
	}
}

// Replicas of the release before must store the same rows, and be able to read the answers.
func TestSumsOfAnEarlierLevelStayDecimals(t *testing.T) {
	s, sell := openDealer(t, feature.WideSums-1)
	sell(130)
	_, err := s.Step(state.Day)
	check(t, err)
	sell(800)
	s.expectAnswer("totals", "totals", "VND", &statistics.TotalsQuestion{}, `"amount":"-9146744073709.551616"`)
	s.expectAnswer("account", "account", credit.AccountSales, &credit.AccountQuestion{}, `"amount":"1300000000000.00"`, `"amount":"8000000000000.00"`)

	// Nothing has counted the wraps, so the upgrade can't undo them.
	check(t, s.Raise(feature.WideSums))
	sell(1)
	s.expectAnswer("totals", "totals", "VND", &statistics.TotalsQuestion{}, `"amount":"-9136744073709.551616"`)
}

// Each of two days fits into a Decimal, but not their sum.
func TestLineOfAnEarlierLevelStaysADecimal(t *testing.T) {
	s, sell := openDealer(t, feature.WideSums-1)
	sell(90)
	_, err := s.Step(state.Day)
	check(t, err)
	sell(900)
	s.expectAnswer("account", "account", credit.AccountSales, &credit.AccountQuestion{}, `"amount":"900000000000.00"`, `"amount":"9000000000000.00"`)
}

// The engine adds up what one entry sends to a total or an account.
func TestAmountsOfOneEntryDoNotWrap(t *testing.T) {
	for name, withAmount := range map[string]func(state.Decimal) operators.BoundedSum{
		"total":   func(d state.Decimal) operators.BoundedSum { return &event.TotalsAdded{Amount: d} },
		"account": func(d state.Decimal) operators.BoundedSum { return &credit.Posting{Balance: credit.Balance{Amount: d}} },
		"online":  func(d state.Decimal) operators.BoundedSum { return &credit.Posting{Balance: credit.Balance{Online: d}} },
		"offline": func(d state.Decimal) operators.BoundedSum {
			return &credit.Posting{Balance: credit.Balance{Offline: d}}
		},
		"role": func(d state.Decimal) operators.BoundedSum {
			return &credit.Posting{Balance: credit.Balance{Roles: event.CreditSplit{Media: d}}}
		},
	} {
		if sum := withAmount(math.MaxInt64 - 1); !sum.HasRoomFor(withAmount(1)) || sum.HasRoomFor(withAmount(2)) {
			t.Errorf("%s: want room for exactly one more millionth", name)
		}
	}
}
