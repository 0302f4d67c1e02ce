package report

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

func (s *shop) expectSums(q Question, want string) {
	s.t.Helper()
	if got := fmt.Sprint(s.compute(s.copyStages(stageOfSums, stageOfTrade), q).Rows); got != want {
		s.t.Errorf("%+v = %s; want %s", q, got, want)
	}
}

func TestSalesFollowShipmentsAndVoids(t *testing.T) {
	s, q := openShop(t), Question{Measure: "sales-by-fulfiller"}
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	s.send("product", `"sku":"fee","without_stock":true`)
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":9,"document":"1"`)
	s.send("order.placed", `"order":"A","channel":"own_online","location":"web","currency":"EUR","lines":[{"line":1,"sku":"mug","quantity":2,"unit_price":"10"},`+
		`{"line":2,"sku":"fee","quantity":1,"unit_price":"5"},{"line":3,"sku":"mug","quantity":1,"unit_price":"-2"}]`)
	s.expectSums(q, "[]")
	s.send("order.shipped", `"order":"A","document":"1"`)
	s.send("order.shipped", `"order":"A","document":"1"`)
	s.expectSums(q, "[[ EUR 1 5.00] [depot EUR 2 18.00]]")
	s.send("shipment.voided", `"order":"A","document":"1"`)
	s.send("order.shipped", `"order":"A","document":"2","location":"shop"`)
	s.expectSums(q, "[[ EUR 1 5.00] [depot EUR 0 0.00] [shop EUR 2 18.00]]")
	s.expectSums(Question{Measure: "sales-by-origin"}, "[[web EUR 3 23.00]]")
	s.expectSums(Question{Measure: "sales-by-fulfiller", By: []string{Total}, Places: []string{"shop"}}, "[[EUR 2 18.00]]")
}

func TestVoidTakesBackTheCentsOfEachFulfiller(t *testing.T) {
	s, q := openShop(t), Question{Measure: "sales-by-fulfiller"}
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":1,"document":"1"`)
	s.send("stock.counted", `"sku":"mug","location":"shop","quantity":1,"document":"1"`)
	s.send("order.placed", `"order":"A","channel":"own_online","location":"web","currency":"EUR","lines":[`+
		`{"line":1,"sku":"mug","quantity":2,"unit_price":"10"},{"line":2,"sku":"mug","quantity":1,"unit_price":"-0.01"}]`)
	s.send("order.shipped", `"order":"A","document":"1"`)
	s.expectSums(q, "[[depot EUR 1 9.99] [shop EUR 1 10.00]]")
	s.send("shipment.voided", `"order":"A","document":"1"`)
	s.expectSums(q, "[[depot EUR 0 0.00] [shop EUR 0 0.00]]")
}

func TestLargeAmountsAndReturnsOfReceipts(t *testing.T) {
	s := openShop(t)
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	for i := range 1_100 {
		s.send("sale.completed", `"receipt":"%d","channel":"own_store","location":"shop","currency":"VND","lines":[{"line":1,"sku":"car","quantity":1,"unit_price":"9000000000"}]`, i)
	}
	s.expectSums(Question{Measure: "sales-by-origin"}, "[[shop VND 1100 9900000000000.00]]")
	s.send("return.received", `"document":"1","location":"shop","receipt":"7","receipt_location":"shop","receipt_day":"2024-10-04","reason":"dent","lines":[{"line":1,"sku":"car","quantity":1}]`)
	s.expectSums(Question{Measure: "returns"}, "[[car dent VND 1 9000000000.00]]")
}

// Log time lags behind events while a cluster catches up, and under the replay clock.
func TestSaleAheadOfLogTimeIsFoundOnItsDay(t *testing.T) {
	s := openCountingShop(t)
	sale := &event.SaleCompleted{Receipt: "1", Channel: "own_store", Location: "shop", Currency: "EUR",
		Lines: []event.Line{{Line: 1, SKU: "mug", Quantity: 1, UnitPrice: state.One}}}
	at := s.Now() + 10*state.Day
	s.SetPresent(at)
	_, err := s.Tell("sale.completed", sale, operatortest.Envelope{Time: at})
	check(t, err)
	if s.Now() > at-9*state.Day {
		t.Fatal("log time has followed the sale")
	}
	day := at.Wall().Format(time.DateOnly)
	s.expectSums(Question{Measure: "sales-by-origin", From: day, To: day}, "[[shop EUR 1 1.00]]")
}

func TestTooManyTerms(t *testing.T) {
	s := openShop(t)
	for i := range statistics.MaxSums + 5 {
		s.send("product.searched", `"query":"%0500d"`, i)
	}
	v := s.copyStages("statistics")
	a := s.compute(v, Question{Measure: "empty-searches", Filters: map[string]string{"term": statistics.Other}})
	if fmt.Sprint(a.Rows) != "[[(other) 5]]" || !strings.Contains(fmt.Sprint(a.Warnings), "combinations") {
		t.Errorf("the rest = %v with warnings %q; want 5 and a warning", a.Rows, a.Warnings)
	}
	if _, err := Compute(t.Context(), Source{s.plan, v}, Question{Measure: "empty-searches"}, nil); !errors.Is(err, ErrQuestion) {
		t.Errorf("10 MB of terms = %v; want a refusal", err)
	}
}

func TestSalesWithAwkwardDetails(t *testing.T) {
	s := openShop(t)
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	sell := func(receipt int, brand, category string) {
		s.send("product", `"sku":"%d","brand":"%s","category":"%s"`, receipt, brand, category)
		s.send("sale.completed", `"receipt":"%d","channel":"own_store","location":"a/b","currency":"EUR","lines":[{"line":1,"sku":"%[1]d","quantity":1,"unit_price":"1"}]`, receipt)
	}
	long := strings.Repeat("x", 200)
	sell(-1, long, long)
	sell(-2, long, long)
	sell(-3, `a\u001fb`, "c")
	s.expectSums(Question{Measure: "sales-by-fulfiller", By: []string{"place", "category"}}, "[[a/b c EUR 1 1.00] [a/b "+long+" EUR 2 2.00]]")
}

func TestTradeOfTooManyRowsIsRefused(t *testing.T) {
	const linesPerReceipt = 500
	s := openCountingShop(t)
	sell := func(first, count int) {
		lines := make([]string, count)
		for i := range lines {
			lines[i] = fmt.Sprintf(`{"line":%d,"sku":"%d","quantity":1,"unit_price":"1"}`, i+1, first+i)
		}
		s.send("sale.completed", `"receipt":"%d","channel":"own_store","location":"shop","currency":"EUR","lines":[%s]`, first, strings.Join(lines, ","))
	}
	for first := 0; first < maxRows; first += linesPerReceipt {
		sell(first, linesPerReceipt)
	}
	q := Question{Measure: "trade", By: []string{"sku"}}
	if got := len(s.compute(s.copyStages(stageOfTrade), q).Rows); got != maxRows {
		t.Errorf("%d SKUs have %d rows; want one each", maxRows, got)
	}
	sell(maxRows, 2)
	if _, err := Compute(t.Context(), Source{s.plan, s.copyStages(stageOfTrade)}, q, nil); err == nil || !strings.Contains(err.Error(), "fewer dimensions") {
		t.Errorf("with two more SKUs, the error is %v; want the advice to narrow the report", err)
	}
}

func TestRefundIsChargedToTheChannelOfItsReceipt(t *testing.T) {
	m := openCountingMall(t, 1)
	const lines = `"lines":[{"line":1,"sku":"Alder-0","quantity":1,"unit_price":"10"}]`
	m.send("sale.completed", `"receipt":"r","channel":"franchise_store","location":"jiaxing","currency":"CNY",`+lines)
	m.send("return.received", `"document":"d","channel":"own_online","location":"bund",`+
		`"receipt":"r","receipt_location":"jiaxing","receipt_day":%q,`+lines, formatUTC(m.Now()))
	m.stepTo(m.Now() + state.Minute)
	rows := m.ask(Question{Measure: "trade", By: []string{"place", "channel"}}).Rows
	if len(rows) != 1 || rows[0][0] != "jiaxing" || rows[0][1] != "franchise_store" {
		t.Errorf("trade by place and channel = %v; want one row for the sale and its refund", rows)
	}
}
