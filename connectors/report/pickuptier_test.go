package report

import (
	"fmt"
	"slices"
	"testing"

	"anabranch.dev/state"
)

func TestPickupHasTheTierOfItsStore(t *testing.T) {
	m := openMall(t, 2)
	m.countSales(true)
	sendLater := func(kind, fields string, args ...any) {
		m.stepTo(m.Now() + state.Minute)
		m.send(kind, fields, args...)
	}
	for _, store := range []string{"bund", "jiaxing"} {
		m.send("stock.counted", `"sku":"mug","location":%q,"quantity":9,"document":"1"`, store)
	}
	place := func(order, store string) {
		sendLater("order.placed", `"order":%q,"channel":"own_online","location":"web","currency":"CNY",`+
			`"pickup":{"location":%q},"customer":[{"type":"loyalty","value":%[1]q}],`+
			`"lines":[{"line":1,"sku":"mug","quantity":3,"unit_price":"10"}]`, order, store)
	}
	expect := func(measure, column, want string) {
		t.Helper()
		a, got := m.ask(Question{Measure: measure, By: []string{"city_tier"}}), ""
		at := slices.IndexFunc(a.Columns, func(c Column) bool { return c.Name == column })
		if at < 0 {
			t.Fatalf("%s has no column %s: %v", measure, column, a.Columns)
		}
		for _, cells := range a.Rows {
			got += fmt.Sprintf("%v:%v ", cells[0], cells[at])
		}
		if got != want {
			t.Errorf("%s of %s = %q; want %q", column, measure, got, want)
		}
	}
	const mugs = `"lines":[{"line":1,"sku":"mug","quantity":%d}]`
	for _, order := range []string{"edited", "moved"} {
		place(order, "bund")
		sendLater("order.collected", `"order":%q,`+mugs, order, 2)
	}
	expect("trade", "net_units", "1:4 ")
	expect("segment-sales", "units", "1:6 ")

	place("edited", "jiaxing")
	sendLater("order.intervened", `"order":"moved","action":"move","to":"jiaxing","author":"desk","reason":"late"`)
	for _, order := range []string{"edited", "moved"} {
		sendLater("return.received", `"order":%q,"document":"r","location":"depot",`+mugs, order, 1)
	}
	expect("trade", "net_units", "1:2 ")
}
