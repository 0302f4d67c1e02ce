package retail_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

// moneyShop tells one purchase of Ann's as an order or as a receipt, and reads what it has added to each sum.
type moneyShop struct {
	*regularsShop
	isOrder   bool
	currency  string
	opened    state.Time
	behaviour state.Decimal // Ann's, before the purchase
	documents int
}

// regularSpending keeps Ann a buyer when all of the purchase comes back. It is in a currency of its own.
const regularSpending = "line=1 sku=glasses quantity=1 unit_price=5000"

func openMoneyShop(t *testing.T, level uint64, groups int, isOrder bool) *moneyShop {
	story, err := newStory(groups, false)
	if err != nil {
		t.Fatal(err)
	}
	story.Rig, err = operatortest.NewRigAt(level, groups, planWith(t, nil), story.Now())
	if err != nil {
		t.Fatal(err)
	}
	story.LetIdle()
	s := &moneyShop{regularsShop: &regularsShop{Story: story, t: t}, isOrder: isOrder, currency: "CNY", opened: story.Now()}
	for _, directive := range []string{
		"location location=S1 kind=store channel=own_store takes_returns", "location location=kiosk kind=store",
		"credit", "policy.published name=reports reports.count_sales",
		"product sku=fee brand=fee without_stock", "product sku=tea brand=tea decimals=3",
		"product sku=coat brand=coat", "product sku=bag brand=bag return_days=14", "product sku=cup brand=set", "product sku=pot brand=set",
		"product sku=set\nsku=cup quantity=2\nsku=pot quantity=1",
	} {
		s.tellDirective("%s", directive)
	}
	for _, sku := range []string{"coat", "bag", "tea", "cup", "pot"} {
		s.tellDirective("count sku=%s location=S1 quantity=100000", sku)
	}
	s.tellDirective("sell receipt=0 location=kiosk currency=EUR %s\n%s", annsCard, regularSpending)
	s.tellDirective("clock +1s")
	s.behaviour = s.readAnn().Value.Terms.Behaviour
	return s
}

// tellStep takes a verb and lines such as "bag*2@9.50", or "3:bag" for line 3. It returns what is published.
func (s *moneyShop) tellStep(step string) string {
	s.t.Helper()
	text := s.tellDirective("%s", s.expandStep(step))
	if strings.HasPrefix(step, "buy") && s.isOrder {
		s.tellStep("ship")
	}
	return text + s.tellDirective("clock +1s")
}

// expandStep returns the directive of a step, with a new document.
func (s *moneyShop) expandStep(step string) string {
	words := strings.Fields(step)
	var lines strings.Builder
	for i, word := range words[1:] {
		number := fmt.Sprint(i + 1)
		if stated, rest, isNumbered := strings.Cut(word, ":"); isNumbered {
			number, word = stated, rest
		}
		word, price, isPriced := strings.Cut(word, "@")
		sku, quantity, isCounted := strings.Cut(word, "*")
		if !isCounted {
			quantity = "1"
		}
		fmt.Fprintf(&lines, "\nline=%s sku=%s quantity=%s", number, sku, quantity)
		if isPriced {
			lines.WriteString(" unit_price=" + price)
		}
		if sku == "tea" && !strings.HasPrefix(price, "-") {
			lines.WriteString(" decimals=3")
		}
	}
	s.documents++
	return s.expandVerb(words[0]) + lines.String()
}

func (s *moneyShop) expandVerb(verb string) string {
	origin := " channel=own_store location=S1 staff=G1 currency=" + s.currency + " " + annsCard
	document := fmt.Sprint(" document=D", s.documents)
	buy, sale := "sell receipt=P", " receipt=P receipt_location=S1 receipt_day="+s.opened.String()[:10]
	if s.isOrder {
		buy, sale = "place order=P", " order=P"
	}
	return map[string]string{
		"buy":    buy + origin,
		"place":  buy + origin,
		"edit":   buy + origin + " edit reopen",
		"amend":  buy + origin + " edit",
		"till":   fmt.Sprint("sell receipt=T", s.documents, origin),
		"ship":   "ship order=P location=S1" + document,
		"void":   fmt.Sprint("shipment.voided order=P document=D", s.documents-1),
		"cancel": "order.cancelled order=P" + document,
		"return": "return location=S1 currency=" + s.currency + sale + document,
		"kiosk":  "return location=kiosk" + sale + document,
	}[verb]
}

// moneySums are amounts by the name of what sums them.
type moneySums map[string]state.Decimal

func (s *moneyShop) readSums() moneySums {
	sums := moneySums{}
	add := func(name string, wide state.WideDecimal) {
		amount, _ := wide.Narrow()
		sums[name] += amount
	}
	read := func(stage, key string) {
		err := s.Rows(stage, key, func(_ *state.Table, _ string, row state.Visitable) {
			switch row := row.(type) {
			case *statistics.Total:
				add(strings.Replace(row.Outcome, "shipped", "sold", 1), row.Amount)
			case *credit.DaySum:
				if row.Currency == s.currency {
					add("credit of "+key, row.Balance.Amount)
				}
			}
		})
		if err != nil {
			s.t.Fatal(err)
		}
	}
	read("totals", s.currency)
	read("account", "sales")
	read("account", "staff:G1")
	for _, sum := range listDailySums(s.t, s.Rig) {
		if sum.Statistic.Location != "kiosk" { // where Ann has bought before
			add(sum.Statistic.Subject, sum.Amount)
			add(sum.Statistic.Subject+" of "+sum.Brand, sum.Amount)
		}
	}
	value := s.readAnn().Value
	sums["value"] = value.Index
	sums["spent"] = 20 * (value.Terms.Behaviour - s.behaviour) // the default policy counts a twentieth
	return sums
}

// expectSums returns what every sum must be, once goods have left and come back for these amounts.
func expectSums(sold, returned state.Decimal) moneySums {
	return moneySums{"sold": sold, event.StatisticSales: sold, "returned": returned, event.StatisticReturns: returned,
		"credit of sales": sold - returned, "spent": sold - returned}
}

// wantSums allows a hundredth of a cent, since customer value is rounded.
func (s *moneyShop) wantSums(after string, want moneySums) moneySums {
	s.t.Helper()
	got := s.readSums()
	for name, amount := range want {
		if max(got[name]-amount, amount-got[name]) > state.One/10_000 {
			s.t.Errorf("%s (order: %t): %s = %s; want %s", after, s.isOrder, name, got[name], amount)
		}
	}
	return got
}
