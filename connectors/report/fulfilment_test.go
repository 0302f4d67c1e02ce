package report

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/state"
)

func openCountingShop(t *testing.T) *shop {
	s := openShop(t)
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	return s
}

// expectFigures compares some columns of all rows.
func (s *shop) expectFigures(q Question, columns, want string) {
	s.t.Helper()
	a := s.compute(s.copyTrade(), q)
	var rows [][]any
	for _, cells := range a.Rows {
		var row []any
		for name := range strings.FieldsSeq(columns) {
			row = append(row, cells[slices.IndexFunc(a.Columns, func(c Column) bool { return c.Name == name })])
		}
		rows = append(rows, row)
	}
	if got := fmt.Sprint(rows); got != want {
		s.t.Errorf("%s of %+v = %s; want %s", columns, q, got, want)
	}
}

func (s *shop) orderMugs(number string, units int, fields string) {
	s.t.Helper()
	s.send("order.placed", `"order":%q,"channel":"own_online","currency":"EUR","lines":[{"line":1,"sku":"mug","quantity":%d,"unit_price":"10"}]%s`, number, units, fields)
}

func (s *shop) formatIn(d state.Time) string { return (s.Now() + d).Wall().Format(time.RFC3339) }

func TestFailedOrdersAreUnmetDemandOnce(t *testing.T) {
	s := openCountingShop(t)
	expect := func(want string) {
		t.Helper()
		s.expectFigures(Question{Measure: "unmet-demand", By: []string{"place", "kind"}}, "place kind units enquiries", want)
	}
	s.send("reservation.placed", `"reservation":"cart","owner":"web","channel":"own_online","location":"web","expires":%q,"lines":[{"line":1,"sku":"mug","quantity":7}]`, s.formatIn(state.Hour))
	expect("[]")
	for i := range 5 {
		s.orderMugs(fmt.Sprint(i), 1, `,"location":"web"`)
	}
	expect("[[web order 5 5]]")
	s.Skip(state.Minute)
	s.orderMugs("0", 3, `,"location":"web"`)
	expect("[[web order 7 5]]")
	s.send("order.cancelled", `"order":"1"`)
	s.Skip(state.Minute)
	s.orderMugs("1", 1, `,"location":"web","reopen":true`)
	s.orderMugs("nowhere", 2, "")
	s.send("stock.asked", `"sku":"mug","location":"web"`)
	expect("[[ order 2 1] [web enquiry 1 1] [web order 7 5]]")
}

func TestBackorderIsUnmetOnlyWhenItFails(t *testing.T) {
	s, unmet := openCountingShop(t), Question{Measure: "unmet-demand"}
	s.LetIdle()
	s.send("stock.ordered", `"sku":"mug","location":"depot","quantity":5,"supplier_order":"po","arrives":%q`, s.formatIn(state.Hour))
	s.orderMugs("A", 2, fmt.Sprintf(`,"backorder":true,"promised_by":%q`, s.formatIn(3*state.Day)))
	s.expectFigures(unmet, "units", "[]")
	for range 5 {
		_, err := s.Step(state.Day)
		check(t, err)
	}
	s.expectFigures(unmet, "units", "[[2]]")
	s.expectFigures(Question{Measure: "fulfilment"}, "orders units fill_rate promises promises_kept", "[[1 2 0.00 1 0]]")
}

func TestPromiseAllowsForTheWay(t *testing.T) {
	s := openCountingShop(t) // at midnight
	s.send("location", `"location":"depot","kind":"warehouse","lat":"50","lon":"10"`)
	s.send("delivery_service", `"service":"post","cutoff":"12:00","days":2,"price":"4"`)
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":9,"document":"1"`)
	for number, days := range map[string]state.Time{"tight": 3, "loose": 4} {
		s.orderMugs(number, 1, fmt.Sprintf(`,"location":%q,"destination":{"lat":"50","lon":"10"},"promised_by":%q`, number, s.formatIn(days*state.Day)))
	}
	s.Skip(13 * state.Hour)
	s.send("order.shipped", `"order":"tight"`)
	s.send("order.shipped", `"order":"loose"`)
	s.expectFigures(Question{Measure: "fulfilment"}, "place promises on_time cost", "[[loose 1 1.00 4.20] [tight 1 0.00 4.20]]")
}

func TestVoidTakesBackTheVerdictOfItsShipment(t *testing.T) {
	s, all := openCountingShop(t), Question{Measure: "fulfilment"}
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":9,"document":"1"`)
	s.orderMugs("A", 2, fmt.Sprintf(`,"promised_by":%q`, s.formatIn(state.Hour)))
	s.Skip(2 * state.Hour)
	const parcel = `"order":"A","document":"1","lines":[{"line":1,"sku":"mug","quantity":1}]`
	s.send("order.shipped", parcel)
	s.expectFigures(all, "promises promises_kept", "[[1 0]]")
	s.orderMugs("A", 2, fmt.Sprintf(`,"promised_by":%q`, s.formatIn(state.Day)))
	s.Skip(state.Minute)
	s.send("shipment.voided", `"order":"A","document":"1"`)
	s.expectFigures(all, "promises promises_kept", "[[0 0]]")
	s.Skip(state.Minute)
	s.send("order.shipped", parcel)
	s.expectFigures(all, "promises promises_kept", "[[1 1]]")
	s.Skip(state.Minute)
	s.send("shipment.voided", `"order":"A","document":"1"`)
	s.expectFigures(all, "promises promises_kept", "[[0 0]]")
}

func TestPickupIsOnePromise(t *testing.T) {
	s := openCountingShop(t)
	s.send("location", `"location":"corner","kind":"store"`)
	s.send("stock.counted", `"sku":"mug","location":"corner","quantity":9,"document":"1"`)
	pickup := fmt.Sprintf(`,"pickup":{"location":"corner"},"promised_by":%q`, s.formatIn(state.Hour))
	s.orderMugs("A", 1, pickup)
	s.send("order.ready", `"order":"A","location":"corner"`)
	s.Skip(state.Minute)
	s.orderMugs("A", 2, pickup)
	s.Skip(2 * state.Hour)
	s.send("order.ready", `"order":"A","location":"corner"`)
	s.send("order.shipped", `"order":"A"`)
	s.expectFigures(Question{Measure: "fulfilment"}, "promises promises_kept", "[[1 1]]")
}

func TestOrderThatIsSourcedAgainIsUnmetOnce(t *testing.T) {
	s := openCountingShop(t)
	s.orderMugs("A", 1, "")
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":1,"document":"1"`)
	s.send("order.intervened", `"order":"A","action":"source","author":"desk","reason":"goods have come"`)
	s.send("order.rejected", `"order":"A","location":"depot"`)
	s.expectFigures(Question{Measure: "fulfilment", By: []string{Total}}, "rejections", "[[1]]")
	s.expectFigures(Question{Measure: "unmet-demand"}, "enquiries units", "[[1 1]]")
}

func TestNothingIsCountedWhileOff(t *testing.T) {
	s := openShop(t)
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":1,"document":"1"`)
	s.orderMugs("A", 1, fmt.Sprintf(`,"promised_by":%q`, s.formatIn(state.Day)))
	s.orderMugs("B", 1, "")
	s.send("order.shipped", `"order":"A"`)
	if v := s.copyStages(stageOfTrade, stageOfFulfilment); len(v) > 0 {
		t.Errorf("the journal has %d keys; want none", len(v))
	}
	s.send("return.received", `"order":"A","document":"1","location":"depot","lines":[{"line":1,"sku":"mug","quantity":1}]`)
	s.expectFigures(Question{Measure: "returns"}, "units amount", "[[1 10.00]]")
	for _, name := range measuresOfTrade {
		if a := s.compute(s.copyTrade(), Question{Measure: name}); len(a.Rows) > 0 || !strings.Contains(fmt.Sprint(a.Warnings), switchOfTrade) {
			t.Errorf("%s = %v with warnings %q; want no rows, and the name of the switch", name, a.Rows, a.Warnings)
		}
	}
}

func TestTradeKeepsWhatAnEarlierLevelHasCounted(t *testing.T) {
	s, q := openShopAt(t, feature.TradeJournal-1), Question{Measure: "trade", By: []string{"sku"}}
	s.send("policy.published", `"name":"reports","reports":{"count_sales":true}`)
	for _, receipt := range []string{"before", "after"} {
		s.send("sale.completed", `"receipt":%q,"channel":"own_store","location":"shop","currency":"EUR","lines":[`+
			`{"line":1,"sku":"mug","quantity":3,"unit_price":"10"},{"line":2,"sku":"hat","quantity":-1,"unit_price":"4"}]`, receipt)
		check(t, s.Raise(feature.TradeJournal))
	}
	s.expectFigures(q, "sku net_units gross_sales returns net_sales", "[[ 3 30.00 0.00 30.00] [hat -2 0.00 8.00 -8.00] [mug 3 30.00 0.00 30.00]]")
	if warnings := s.compute(s.copyTrade(), q).Warnings; !strings.Contains(fmt.Sprint(warnings), "no SKU") {
		t.Errorf("warnings = %q; want one about the sales without an SKU", warnings)
	}
}

// Its lines fill several entries of the journal.
func TestLargeOrderCountsOnce(t *testing.T) {
	s := openCountingShop(t)
	var lines []string
	for i := range 300 {
		s.send("product", `"sku":"%d","brand":"%0400d"`, i, i)
		s.send("stock.counted", `"sku":"%d","location":"depot-%d","quantity":1,"document":"1"`, i, i%2)
		lines = append(lines, fmt.Sprintf(`{"line":%d,"sku":"%d","quantity":1,"unit_price":"1"}`, i+1, i))
	}
	s.send("order.placed", `"order":"A","channel":"own_online","currency":"EUR","promised_by":%q,"lines":[%s]`, s.formatIn(state.Day), strings.Join(lines, ","))
	s.send("order.shipped", `"order":"A"`)
	s.expectFigures(Question{Measure: "fulfilment"}, "orders units splits promises", "[[1 300 1 2]]")
	s.expectFigures(Question{Measure: "fulfilment-by-fulfiller"}, "orders units splits promises", "[[1 150 1 1] [1 150 1 1]]")
	s.expectFigures(Question{Measure: "trade"}, "net_units net_sales", "[[300 300.00]]")
}

// tradeAmongBrands has each brand sell, fail, be returned and get feedback, in orders that it shares with the next.
func (s *shop) tradeAmongBrands(brands int, isSent func(brand int) bool) {
	for brand := range brands {
		if isSent(brand) {
			s.send("product", `"sku":"%d","brand":"b%[1]d","style":"shirt"`, brand)
			s.send("stock.counted", `"sku":"%d","location":"depot-%d","quantity":3,"document":"1"`, brand, brand%2)
			s.send("stock.asked", `"sku":"%d","location":"web"`, brand)
			s.send("feedback.given", `"kind":"complaint","channel":"own_online","sku":"%d"`, brand)
		}
	}
	for first := range brands - 1 {
		var lines []string
		for _, brand := range slices.DeleteFunc([]int{first, first + 1}, func(brand int) bool { return !isSent(brand) }) {
			lines = append(lines, fmt.Sprintf(`{"line":%d,"sku":"%d","quantity":2,"unit_price":"10"}`, brand+1, brand))
		}
		if lines != nil {
			s.send("order.placed", `"order":"%d","channel":"own_online","location":"web","currency":"EUR","promised_by":%q,"lines":[%s]`, first, s.formatIn(state.Day), strings.Join(lines, ","))
			s.send("order.shipped", `"order":"%d"`, first)
		}
		if isSent(first) {
			s.send("return.received", `"order":"%d","document":"1","location":"web","lines":[{"line":%d,"sku":"%[1]d","quantity":1}]`, first, first+1)
		}
	}
}

func TestBrandGetsTheSameWithoutTheOthers(t *testing.T) {
	const brands, own = 1_000, 990
	mall, alone := openCountingShop(t), openCountingShop(t)
	mall.send("product", `"sku":"loud","brand":"loud"`)
	for i := range statistics.MaxSums + 1 {
		mall.send("feedback.given", `"kind":"complaint","channel":"own_online","sku":"loud","reason":"r%d"`, i)
	}
	mall.tradeAmongBrands(brands, func(int) bool { return true })
	alone.tradeAmongBrands(brands, func(brand int) bool { return brand == own })
	among, without := mall.copyTrade(), alone.copyTrade()
	for _, name := range append([]string{"sales-by-origin", "sales-by-fulfiller", "returns", "feedback"}, measuresOfTrade...) {
		q := Question{Measure: name, By: listCopiedDimensions(name), Brands: []string{fmt.Sprint("b", own)}}
		got, want := mall.compute(among, q), alone.compute(without, q)
		if len(want.Rows) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s among all brands = %+v; want %+v, with rows", name, got, want)
		}
	}
	loud := mall.compute(among, Question{Measure: "feedback", Brands: []string{"loud"}, Filters: map[string]string{"reason": statistics.Other}})
	if len(loud.Rows) != 1 || len(loud.Warnings) != 1 {
		t.Errorf("the rest of a brand = %v with warnings %q; want a row and a warning", loud.Rows, loud.Warnings)
	}
}

func TestVoidTakesBackThePromiseOfAnEarlyCollection(t *testing.T) {
	s, all := openCountingShop(t), Question{Measure: "fulfilment"}
	s.send("location", `"location":"corner","kind":"store"`)
	s.send("stock.counted", `"sku":"mug","location":"corner","quantity":9,"document":"1"`)
	s.orderMugs("A", 2, fmt.Sprintf(`,"pickup":{"location":"corner"},"promised_by":%q`, s.formatIn(state.Hour)))
	s.Skip(state.Minute)
	s.send("order.collected", `"order":"A","document":"1","lines":[{"line":1,"sku":"mug","quantity":1}]`)
	s.Skip(2 * state.Hour)
	s.send("order.ready", `"order":"A","location":"corner"`)
	s.expectFigures(all, "promises promises_kept", "[[2 1]]")
	s.Skip(state.Minute)
	s.send("shipment.voided", `"order":"A","document":"1"`)
	s.expectFigures(all, "promises promises_kept", "[[1 0]]")
}

func TestVoidFollowsAnEditBetweenPickupAndDelivery(t *testing.T) {
	s, all := openCountingShop(t), Question{Measure: "fulfilment"}
	s.send("location", `"location":"corner","kind":"store"`)
	s.send("stock.counted", `"sku":"mug","location":"corner","quantity":9,"document":"1"`)
	delivery := fmt.Sprintf(`,"promised_by":%q`, s.formatIn(state.Day))
	pickup := `,"pickup":{"location":"corner"}` + delivery
	sendLater := func(eventType, fields string) {
		s.Skip(state.Minute)
		s.send(eventType, fields)
		s.Skip(state.Minute)
	}

	s.orderMugs("A", 2, delivery)
	sendLater("order.shipped", `"order":"A","document":"1","lines":[{"line":1,"sku":"mug","quantity":1}]`)
	s.orderMugs("A", 2, pickup)
	s.expectFigures(all, "promises promises_kept", "[[1 1]]")
	sendLater("shipment.voided", `"order":"A","document":"1"`)
	s.expectFigures(all, "promises promises_kept", "[[0 0]]")

	s.orderMugs("B", 1, pickup)
	sendLater("order.ready", `"order":"B","location":"corner"`)
	sendLater("order.cancelled", `"order":"B"`)
	s.orderMugs("B", 1, delivery+`,"reopen":true`)
	sendLater("order.shipped", `"order":"B","document":"1"`)
	s.expectFigures(all, "promises promises_kept", "[[2 2]]")
	sendLater("shipment.voided", `"order":"B","document":"1"`)
	s.expectFigures(all, "promises promises_kept", "[[1 1]]")
}

func TestPickupIsOnePromiseThoughAParcelFollows(t *testing.T) {
	s := openCountingShop(t)
	s.send("location", `"location":"corner","kind":"store"`)
	s.send("location", `"location":"depot","kind":"warehouse"`)
	s.send("stock.counted", `"sku":"mug","location":"corner","quantity":1,"document":"1"`)
	s.send("stock.counted", `"sku":"mug","location":"depot","quantity":9,"document":"1"`)
	pickup := fmt.Sprintf(`,"pickup":{"location":"corner","ship_to_store":true},"promised_by":%q`, s.formatIn(9*state.Day))
	s.orderMugs("A", 1, pickup)
	s.send("order.ready", `"order":"A","location":"corner"`)
	s.Skip(state.Minute)
	s.orderMugs("A", 2, pickup)
	s.Skip(state.Minute)
	s.send("order.shipped", `"order":"A","location":"depot","document":"1"`)
	s.Skip(state.Minute)
	s.send("order.ready", `"order":"A","location":"corner"`)
	s.send("order.collected", `"order":"A","document":"2"`)
	s.expectFigures(Question{Measure: "trade"}, "units_sold", "[[2]]")
	s.expectFigures(Question{Measure: "fulfilment"}, "promises promises_kept", "[[1 1]]")
}
