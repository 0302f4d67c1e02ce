package report

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// shopper is one person of a load, and what the report must count for them.
type shopper struct {
	liftShop
	who, other string // a phone number, and an address that some of them have too
	earlier    string // an order from before the hold-out
	price      int

	arm                      string // empty if they are gone
	purchases, euros, pounds int
}

func (p *shopper) buyOnce(as string) string {
	p.purchases++
	p.euros += p.price
	return p.sellLines(as, "EUR", formatLine(1, 1, p.price))
}

func (p *shopper) mergeWithOther() {
	p.grantConsent(p.other)
	p.buyOnce(p.other)
	p.buyOnce(p.who)
	p.arm = nameMerge(p.arm, p.observeArm(p.other))
	p.linkIdentifiers(p.who, p.other)
}

func nameMerge(a, b string) string {
	if a == b {
		return "merged_within"
	}
	return "merged_across"
}

// habits are what shoppers do during the hold-out.
var habits = []func(p *shopper){
	func(*shopper) {},
	(*shopper).mergeWithOther,
	func(p *shopper) { // buys in two currencies, once with a discount
		p.buyOnce(p.who)
		p.sellLines(p.who, "GBP", formatLine(1, 1, 9), `{"line":2,"quantity":1,"unit_price":"-2"}`)
		p.purchases, p.pounds = 2, 7
	},
	func(p *shopper) { // cancels a new order and an earlier one
		p.send("order.cancelled", `"order":%q`, p.placeOrder(p.who, p.price))
		p.send("order.cancelled", `"order":%q`, p.earlier)
	},
	func(p *shopper) { // returns half of an order
		order := p.placeOrder(p.who, p.price)
		p.send("order.shipped", `"order":%q`, order)
		p.send("return.received", `"order":%q,"document":"back","location":"S","lines":[{"line":1,"sku":"a","quantity":1}]`, order)
		p.purchases, p.euros = 1, p.price
	},
	func(p *shopper) { // returns a whole receipt
		p.send("return.received", `"receipt":%q,"receipt_location":"S","receipt_day":"2024-10-04",
			"document":%q,"location":"S","lines":[{"line":1,"sku":"a","quantity":1}]`, p.buyOnce(p.who), p.who)
		p.purchases, p.euros = 0, 0
	},
	func(p *shopper) { // exchanges goods at the till
		p.sellLines(p.who, "EUR", formatLine(1, 1, p.price), formatLine(2, -1, 3))
		p.purchases, p.euros = 1, p.price-3
	},
	func(p *shopper) { // buys as a visitor, logs in, and adds an address
		p.buyOnce("cookie:" + p.who)
		p.linkIdentifiers(p.who, "cookie:"+p.who)
		p.linkIdentifiers(p.who, p.other)
		p.buyOnce(p.other)
	},
	func(p *shopper) { // is erased
		p.buyOnce(p.who)
		p.send("subject.erased", `"identifiers":%s`, formatIdentifiers(p.who))
		p.arm = ""
	},
}

// readTotals returns the customers of each arm, and those of its totals that are not 0.
func readTotals(t *testing.T, a *Answer) map[string]int {
	totals := map[string]int{}
	for _, row := range a.Rows {
		total, err := strconv.Atoi(strings.TrimSuffix(row[6].(string), ".00"))
		check(t, err)
		totals[fmt.Sprint(row[4], " ", row[2], row[3])] = total
		totals[fmt.Sprint(row[4], " customers")] = int(row[5].(int64))
	}
	maps.DeleteFunc(totals, func(_ string, n int) bool { return n == 0 })
	return totals
}

func countShoppers(all []*shopper) map[string]int {
	totals := map[string]int{}
	for _, p := range all {
		if p.arm != "" {
			totals[p.arm+" customers"]++
			totals[p.arm+" buyers"] += min(p.purchases, 1)
			totals[p.arm+" purchases"] += p.purchases
			totals[p.arm+" revenueEUR"] += p.euros
			totals[p.arm+" revenueGBP"] += p.pounds
		}
	}
	maps.DeleteFunc(totals, func(_ string, n int) bool { return n == 0 })
	return totals
}

func (s liftShop) expectTotals(when, version string, all ...*shopper) *Answer {
	s.t.Helper()
	a, err := s.computeLift(map[string]string{"version": version})
	check(s.t, err)
	if got, want := readTotals(s.t, a), countShoppers(all); !maps.Equal(got, want) {
		s.t.Errorf("%s: the report has\n%v; want\n%v", when, got, want)
	}
	return a
}

const half = `{"hold_out":"half","share":"0.5"}`

func (s liftShop) addShopper(n int) *shopper {
	p := &shopper{liftShop: s, who: fmt.Sprint("phone:p", n), other: fmt.Sprint("email:e", n), price: 10 + n}
	s.grantConsent(p.who)
	p.earlier = s.placeOrder(p.who, 1_000)
	return p
}

func TestLiftEqualsBatchCount(t *testing.T) {
	var answers []*Answer
	for _, groups := range []int{1, 4} {
		s := openLiftShop(t, groups)
		var all []*shopper
		for n := range 20 * len(habits) {
			all = append(all, s.addShopper(n))
		}
		s.publishHoldOuts(half)
		for n, p := range all {
			p.arm = s.observeArm(p.who)
			habits[n%len(habits)](p)
		}
		answers = append(answers, s.expectTotals(fmt.Sprint(groups, " groups"), "1", all...))
	}
	a := answers[0]
	if !reflect.DeepEqual(a.Rows, answers[1].Rows) {
		t.Errorf("one group reports\n%v, and four\n%v", a.Rows, answers[1].Rows)
	}
	text, err := a.MarshalCSV()
	check(t, err)
	for _, want := range []string{"merged_across", "merged_within", ",unclear,", ",,,,,,,too_little_data,", "too little data to estimate the lift in GBP revenue.", "20 of 100 buyers were merged"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the CSV lacks %q:\n%s", want, text)
		}
	}
}

func TestLiftThroughAHoldOutsLife(t *testing.T) {
	s := openLiftShop(t, 2)
	ann := s.addShopper(1)
	if a, err := s.computeLift(nil); err != nil || len(a.Rows) > 0 || len(a.Warnings) != 1 {
		t.Errorf("without a hold-out: %+v, %v; want only a warning", a, err)
	}
	s.publishHoldOuts(half)
	ann.arm = s.observeArm(ann.who)
	ann.mergeWithOther()
	s.publishHoldOuts(half)
	s.expectTotals("merged, and published again", "1", ann)

	s.send("identity.split", `"identifiers":%s`, formatIdentifiers(ann.who, ann.other))
	ann.purchases, ann.euros = 1, ann.price
	bob := &shopper{arm: ann.arm, purchases: 1, euros: ann.price}
	s.expectTotals("split", "1", ann, bob)

	cleo := &shopper{who: "email:cleo"}
	s.grantConsent(cleo.who)
	cleo.arm = s.observeArm(cleo.who)
	order := s.placeOrder(ann.who, 500)
	s.publishHoldOuts(`{"hold_out":"half","share":"0.6"}`)
	s.send("order.cancelled", `"order":%q`, order)
	s.linkIdentifiers(ann.who, cleo.who)
	s.sellLines(ann.who, "EUR", formatLine(1, 1, 70))
	s.addShopper(2)
	s.expectTotals("after the end, only refunds count", "1", ann, bob, cleo)

	if _, err := s.computeLift(map[string]string{"hold_out": "halve"}); !errors.Is(err, ErrQuestion) || !strings.Contains(err.Error(), `"half" of version 3`) {
		t.Errorf("with an unknown name: %v; want a refusal that lists the hold-outs", err)
	}
}

// A long receipt reaches the home in parts, the ledger forgets old purchases, and the home grows large.
func TestLiftOfARegular(t *testing.T) {
	s := openLiftShop(t, 2)
	older := &shopper{who: "weibo:older"}
	s.grantConsent(older.who)
	p := s.addShopper(1)
	p.grantConsent(p.other)
	s.linkIdentifiers(p.who, p.other) // a merge before the hold-out sets nobody apart
	s.publishHoldOuts(half)
	var lines []string
	for line := range 500 {
		lines = append(lines, formatLine(line+1, 1, 1))
	}
	s.sellLines(p.who, "EUR", lines...)
	p.arm, p.purchases, p.euros = s.observeArm(p.who), 1, 500
	older.arm = s.observeArm(older.who)
	forgotten := s.placeOrder(p.who, 300)
	for n := range 70 {
		p.buyOnce(p.who)
		p.buyOnce(fmt.Sprint("session:", n))
		s.linkIdentifiers(p.who, fmt.Sprint("session:", n))
	}
	s.send("order.cancelled", `"order":%q`, forgotten)
	p.purchases++ // only its revenue is taken back
	s.expectTotals("in the end", "1", p, older)

	s.publishHoldOuts(`{"hold_out":"next","share":"0.5"}`)
	both := &shopper{arm: nameMerge(s.observeArm(p.who), s.observeArm(older.who))}
	s.linkIdentifiers(p.who, older.who)
	s.expectTotals("with a new id after the end", "1", p, older)
	s.expectTotals("with a new id", "2", both)
}
